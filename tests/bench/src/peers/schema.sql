-- Each request is one call of one function, and so one transaction. The only indexes are the primary keys.
create table stock (
  id int primary key, available bigint not null, reserved bigint not null default 0, sold bigint not null default 0,
  version bigint not null default 0
) with (fillfactor = 70);
create table hold (hold_id uuid primary key, row_id int, qty bigint, owner text, status smallint, expires_at timestamptz);
create table movement (
  seq bigserial primary key, row_id int, qty bigint, available bigint, reserved bigint, at timestamptz default now()
);

create function reserve(r int, q bigint) returns text language plpgsql as $$
declare
  h uuid := gen_random_uuid();
  a bigint;
  v bigint;
begin
  update stock set available = available - q, reserved = reserved + q, version = version + 1
    where id = r and available >= q returning available, reserved into a, v;
  if not found then
    raise exception 'insufficient_stock';
  end if;
  insert into hold values (h, r, q, null, 0, now() + interval '1 hour');
  insert into movement (row_id, qty, available, reserved) values (r, q, a, v);
  return h;
end $$;

-- An order is its own hold, and keeps its lines in arrays, which saves three rows and their index entries.
create table orders (
  id uuid primary key, owner text, row_ids int[], qtys bigint[], is_paid boolean, expires_at timestamptz
) with (fillfactor = 90);
create table payment (order_id uuid, id text, amount bigint, currency text, is_accepted boolean, primary key (order_id, id));

-- The caller sorts the rows, so that concurrent orders lock them in the same order.
create function place(order_text text, who text, rs int[], qs bigint[]) returns text language plpgsql as $$
declare
  o uuid := order_text;
  taken int;
begin
  insert into orders values (o, who, rs, qs, false, now() + interval '1 hour') on conflict do nothing;
  if not found then
    perform from orders where id = o and row_ids = rs and qtys = qs;
    return case when found then 'PLACED' else 'order_exists' end;
  end if;
  with changed as (
    update stock set available = available - q, reserved = reserved + q, version = version + 1
      from unnest(rs, qs) line (r, q) where id = r and available >= q returning id, q, available, reserved
  )
  insert into movement (row_id, qty, available, reserved) select * from changed;
  get diagnostics taken = row_count;
  if taken < cardinality(rs) then
    raise exception 'insufficient_stock';
  end if;
  return 'PLACED';
end $$;

create function pay(order_text text, payment_id text, amount bigint, currency text) returns text language plpgsql as $$
declare
  o uuid := order_text;
  rs int[];
  qs bigint[];
begin
  update orders set is_paid = true where id = o and not is_paid and expires_at > now() returning row_ids, qtys into rs, qs;
  insert into payment values (o, payment_id, amount, currency, found) on conflict do nothing;
  if rs is null then
    return (select case when is_accepted then 'ACCEPTED' else 'REFUND_DUE' end from payment where order_id = o and id = payment_id);
  end if;
  with changed as (
    update stock set reserved = reserved - q, sold = sold + q, version = version + 1
      from unnest(rs, qs) line (r, q) where id = r returning id, q, available, reserved
  )
  insert into movement (row_id, qty, available, reserved) select * from changed;
  return 'ACCEPTED';
end $$;

-- A launch keeps its stock either as a counter in `stock`, or as one row of `unit` for each unit. A counter is locked until its
-- commit is replicated, so buyers take turns. With units, they skip each other's locks and share an fsync, but a movement has no
-- balance. Either way, reads come first, so that a refusal writes nothing.
create table launch (id int primary key, starts_at timestamptz, per_owner int, units bigint, has_unit_rows boolean);
create table allowance (launch_id int, owner text, used int, primary key (launch_id, owner));
create table unit (launch_id int, number int, primary key (launch_id, number));

create function claim(l int, who text) returns text language plpgsql as $$
declare
  rules record;
  h uuid;
  a bigint;
  v bigint;
begin
  select starts_at, per_owner, has_unit_rows, used into rules
    from launch left join allowance on launch_id = l and owner = who where id = l;
  if now() < rules.starts_at then
    return 'NOT_STARTED';
  elsif rules.used >= rules.per_owner then
    return 'OWNER_LIMIT';
  elsif rules.has_unit_rows then
    delete from unit where ctid = (select ctid from unit where launch_id = l order by number limit 1 for update skip locked);
  else
    update stock set available = available - 1, reserved = reserved + 1, version = version + 1
      where id = l and available >= 1 returning available, reserved into a, v;
  end if;
  if not found then
    return 'SOLD_OUT';
  end if;
  insert into allowance values (l, who, 1)
    on conflict (launch_id, owner) do update set used = allowance.used + 1 where allowance.used < rules.per_owner;
  if not found then
    raise exception 'OWNER_LIMIT';
  end if;
  h := gen_random_uuid();
  insert into hold values (h, l, 1, who, 0, now() + interval '1 hour');
  insert into movement (row_id, qty, available, reserved) values (l, 1, a, v);
  return h;
end $$;

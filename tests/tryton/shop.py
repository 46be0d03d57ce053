"""A shop that trades in Tryton through its API, and tallies what is really on its shelf.

Importing trytond chooses the database backend, so its modules are imported only after the database is known.
"""

import datetime as dt
import os
import sys
from collections import Counter
from decimal import Decimal
from importlib.metadata import version
from pathlib import Path

from proteus import Model, Wizard, config

from servers import run

# The id of the product without a code, which is created first.
UNCODED = "tryton-1"
# Tryton counts eggs singly and sells them by the box.
EGGS_PER_BOX = 6
OPENING_STOCK = {UNCODED: 30, "MUG": 100, "TEA": 50, "POT": 20, "EGG": 120, "CHEESE": Decimal("12.5")}
PRICE = Decimal(10)


def create_tables(postgres, directory):
    """Activates Tryton's modules. That takes a minute or two, so later runs restore a dump of the result."""
    server = run("postgres", "--version").stdout.split()[2]
    dump = Path(sys.prefix) / f"trytond-{version('trytond')}-postgres-{server}.dump"
    if dump.exists():
        postgres.restore(dump)
        return
    (directory / "password").write_text("only-for-this-test")
    settings = {"TRYTOND_DATABASE__URI": postgres.url("postgres"), "TRYTONPASSFILE": str(directory / "password")}
    arguments = ["--database=tryton", "--email=admin@example.com", "--update=sale_point", "--activate-dependencies"]
    run(Path(sys.prefix) / "bin/trytond-admin", *arguments, env=os.environ | settings)
    partial = dump.with_suffix(f".{os.getpid()}")
    postgres.dump(partial)
    partial.rename(dump)


def find(model, **values):
    (record,) = Model.get(model).find([(name, "=", value) for name, value in values.items()])
    return record


def create(model, **values):
    record = Model.get(model)(**values)
    record.save()
    return record


def click(record, *buttons):
    for button in buttons:
        record.click(button)
    return record


class Shop:
    def __init__(self, postgres):
        # Each act updates the two tallies. Neither is ever read from Tryton or from Holdfast.
        self.shelf = Counter()
        self.unposted = Counter()
        self.unit_price = Decimal(4)

        os.environ["TRYTOND_DATABASE__URI"] = postgres.url("postgres")
        self.config = config.set_trytond("tryton")
        self.config.skip_warning = True
        self.storage = find("stock.location", code="STO")
        self.create_company()
        self.create_products()
        self.outside = create("stock.location", name="Market stall", type="storage")
        self.party = create("party.party", name="Trading partner")
        for item, qty in OPENING_STOCK.items():
            move = Model.get("stock.move")(effective_date=self.today - dt.timedelta(days=3))
            self.fill_move(move, item, qty, find("stock.location", code="SUP"), self.storage)
            move.click("do")
            self.shelf[item] += qty

    def create_company(self):
        from trytond.modules.account.tests.tools import create_chart, create_fiscalyear, get_accounts
        from trytond.modules.account_invoice.tests.tools import set_fiscalyear_invoice_sequences
        from trytond.modules.company.tests.tools import create_company, get_company

        create_company()
        self.company = get_company()
        # It is about noon in the shop, so no run crosses its midnight.
        now = dt.datetime.now(dt.UTC)
        self.today = now.date()
        self.company.timezone = f"Etc/GMT{now.hour - 12:+d}"
        self.company.save()
        create_chart()
        click(set_fiscalyear_invoice_sequences(create_fiscalyear(today=self.today)), "create_period")
        accounts = get_accounts()
        self.category = create("product.category", name="All", accounting=True, account_revenue=accounts["revenue"])
        self.cash = create("sale.point.payment.method", name="Cash", account=accounts["cash"], cash=True)
        sequence_type = find("ir.sequence.type", name="POS")
        self.point = create(
            "sale.point",
            name="Till",
            journal=find("account.journal", type="revenue"),
            sequence=create("ir.sequence.strict", name="Till", company=self.company, sequence_type=sequence_type),
            storage_location=self.storage,
            return_location=self.storage,
            customer_location=find("stock.location", code="CUS"),
        )

    def create_products(self):
        piece = find("product.uom", name="Unit")
        kilogram = find("product.uom", name="Kilogram")
        kilogram.digits = 3
        kilogram.rounding = 0.001
        kilogram.save()
        self.box = Model.get("product.uom")(name="Box", symbol="box", category=piece.category, rounding=1, digits=0)
        self.box.factor = EGGS_PER_BOX
        self.box.save()
        self.products = {}
        for item in [*OPENING_STOCK, "WRAPPING"]:
            template = Model.get("product.template")(name=item, code=None if item == UNCODED else item)
            template.type = "service" if item == "WRAPPING" else "goods"
            template.default_uom = kilogram if item == "CHEESE" else piece
            template.salable = True
            template.sale_uom = self.box if item == "EGG" else template.default_uom
            template.account_category = self.category
            template.gross_price = PRICE
            template.cost_price_method = "fixed" if item == "WRAPPING" else "average"
            template.save()
            (self.products[item],) = template.products

    def disconnect(self):
        from trytond import backend
        from trytond.cache import Cache

        Cache.drop("tryton")
        backend.Database("tryton").close()

    def stock(self):
        """Tryton's own quantities, which lack the sales that are not posted."""
        ids = {self.products[item].id: item for item in OPENING_STOCK}
        context = self.config.context | {"locations": [self.storage.id], "stock_date_end": self.today}
        rows = Model.get("product.product").read(list(ids), ["quantity"], context)
        return {ids[row["id"]]: Decimal(str(row["quantity"])) for row in rows}

    def park(self, lines):
        """Rings up goods, in their sale units, and leaves the sale open."""
        sale = Model.get("sale.point.sale")(point=self.point)
        for item, qty in lines.items():
            line = sale.lines.new()
            line.product = self.products[item]
            line.quantity = float(qty)
        sale.save()
        return sale

    def pay(self, sale, lines):
        """Completes a sale, at which `lines` leave the shelf."""
        if sale.amount_to_pay:
            payment = sale.click("pay")
            payment.form.method = self.cash
            payment.execute("pay")
        else:
            sale.click("process")
        assert sale.state == "done"
        for item, qty in lines.items():
            if item in OPENING_STOCK:
                units = qty * EGGS_PER_BOX if item == "EGG" else qty
                self.shelf[item] -= units
                self.unposted[item] += units
        return sale

    def sell(self, lines):
        return self.pay(self.park(lines), lines)

    def cancel(self, sale, lines):
        """Reopens a sale that is done, takes back its payments and its goods, and cancels it."""
        sale.click("open")
        Model.get("sale.point.payment").delete(list(sale.payments))
        sale.reload()
        sale.click("cancel")
        self.shelf.update(lines)
        self.unposted.subtract(lines)

    def post_sales(self):
        sales = Model.get("sale.point.sale")
        sales.click(sales.find([("state", "=", "done")]), "post")
        self.unposted.clear()

    def fill_move(self, move, item, qty, origin, target):
        """Eggs move by the box, although `qty` counts them singly."""
        move.product = self.products[item]
        if item == "EGG":
            move.unit = self.box
        move.quantity = float(qty / EGGS_PER_BOX if item == "EGG" else qty)
        move.from_location = origin
        move.to_location = target
        if move.unit_price_required:
            move.unit_price = self.unit_price
            move.currency = self.company.currency

    def draft(self, shipment, moves, lines, origin, target):
        for item, qty in lines.items():
            self.fill_move(getattr(shipment, moves).new(), item, qty, origin, target)
        shipment.save()
        return shipment

    def announce_delivery(self, lines):
        shipment = Model.get("stock.shipment.in")(supplier=self.party)
        return self.draft(shipment, "incoming_moves", lines, shipment.supplier_location, shipment.warehouse_input)

    def receive(self, shipment, lines):
        click(shipment, "receive", "do")
        self.shelf.update(lines)
        return shipment

    def deliver(self, lines):
        return self.receive(self.announce_delivery(lines), lines)

    def undo_delivery(self, shipment, lines):
        shipment.click("cancel")
        self.shelf.subtract(lines)

    def return_to_supplier(self, lines):
        supplier = find("stock.location", code="SUP")
        shipment = Model.get("stock.shipment.in.return")(supplier=self.party)
        shipment.from_location = self.storage
        shipment.to_location = supplier
        click(self.draft(shipment, "moves", lines, self.storage, supplier), "wait", "assign_force", "do")
        self.shelf.subtract(lines)

    def ship(self, lines, reference=None):
        shipment = Model.get("stock.shipment.out")(customer=self.party, reference=reference)
        shipment.delivery_address = self.party.addresses[0]
        self.draft(shipment, "outgoing_moves", lines, shipment.warehouse_output, shipment.customer_location)
        click(shipment, "wait", "assign_force", "pick", "pack", "do")
        self.shelf.subtract(lines)

    def take_back(self, lines):
        shipment = Model.get("stock.shipment.out.return")(customer=self.party)
        self.draft(shipment, "incoming_moves", lines, shipment.customer_location, shipment.warehouse_input)
        self.receive(shipment, lines)

    def transfer(self, lines, origin, target):
        shipment = Model.get("stock.shipment.internal")(from_location=origin, to_location=target)
        click(self.draft(shipment, "moves", lines, origin, target), "wait", "assign_force", "do")
        if origin == self.outside:
            self.shelf.update(lines)
        if target == self.outside:
            self.shelf.subtract(lines)

    def enter_count(self, counted, location=None):
        """Saves an inventory that is still to be confirmed."""
        inventory = Model.get("stock.inventory")(location=location or self.storage, empty_quantity="keep")
        for item, qty in counted.items():
            inventory.lines.new(product=self.products[item], quantity=float(qty))
        inventory.save()
        return inventory

    def change_cost_price(self, item):
        """Takes a dearer delivery, and recomputes the cost. Returns the older moves that were rewritten."""
        product = self.products[item]
        moves = Model.get("stock.move").find([("product", "=", product.id), ("state", "=", "done")])
        written = {move.id: move.write_date for move in moves}
        self.unit_price += 3
        self.deliver({item: 10})
        Wizard("product.recompute_cost_price", [product]).execute("recompute")
        return [move for move in map(Model.get("stock.move"), written) if move.write_date != written[move.id]]

    def validate_moves(self):
        """Runs Tryton's checks of required fields and domains, which an INSERT bypasses, on all moves."""
        from trytond.transaction import Transaction

        with Transaction().start("tryton", self.config.user, context=self.config.context, readonly=True):
            moves = self.config.pool.get("stock.move")
            moves._validate(moves.search([]))
        assert all(move.rec_name for move in Model.get("stock.move").find([]))

    def close_yesterday(self):
        period = click(create("stock.period", date=self.today - dt.timedelta(days=1)), "close")
        assert period.state == "closed"

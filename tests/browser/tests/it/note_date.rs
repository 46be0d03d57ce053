//! Fills in the date of a note, which both pages have. Typing one would depend on the browser's locale.

/// Counts from the page's today, which is the field's limit. The script returns the day as a Spanish page begins to write it.
pub fn choose_days_ago(days: i32) -> String {
    format!(
        "const field = document.querySelector('[name=note-date]');
        const day = new Date(Date.parse(field.max) - ({days}) * 86400000);
        field.value = day.toISOString().slice(0, 10);
        for (const type of ['input', 'change']) field.dispatchEvent(new Event(type, {{ bubbles: true }}));
        return day.toLocaleDateString('es-ES', {{ day: 'numeric', month: 'short', timeZone: 'UTC' }});"
    )
}

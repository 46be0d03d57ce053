//! Fills in the date of a note, which both pages have. Typing one would depend on the browser's locale.

/// The script returns the day as a Spanish page begins to write it.
pub fn choose_days_ago(days: i32) -> String {
    format!(
        "const [field, day] = [document.querySelector('[name=note-date]'), new Date()];
        day.setDate(day.getDate() - ({days}));
        field.value = day.toLocaleDateString('sv');
        for (const type of ['input', 'change']) field.dispatchEvent(new Event(type, {{ bubbles: true }}));
        return day.toLocaleDateString('es-ES', {{ day: 'numeric', month: 'short' }});"
    )
}

using System.Globalization;

namespace Hhs.Actors.Spaces;

/// <summary>
/// The name of a record's field. A number converts implicitly to its decimal text, so you can pass the seat number 12 for the field named <c>12</c>.
/// </summary>
public readonly record struct FieldName(string Text)
{
    /// <summary>The name as text.</summary>
    /// <exception cref="ArgumentNullException">The name is null.</exception>
    public string Text { get; init; } = Text ?? throw new ArgumentNullException(nameof(Text));

    /// <summary>Converts a string to a field name.</summary>
    public static implicit operator FieldName(string text) => new(text);

    /// <summary>Converts a number to a field name in decimal notation.</summary>
    public static implicit operator FieldName(long number) => new(number.ToString(CultureInfo.InvariantCulture));

    /// <inheritdoc/>
    public override string ToString() => Text;
}

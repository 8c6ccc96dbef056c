using System.Diagnostics.CodeAnalysis;

namespace Hhs.Replicas;

/// <summary>The parts of a refusal that a program can read, beside its text for the user.</summary>
/// <remarks>It is stored and sent as <c>CODE/TABLE/COLUMN</c>, in which an unknown part is empty. Source: docs/protocol/checks.md#refusal-codes.</remarks>
/// <param name="Code">The kind of refusal, such as <c>too-long</c>.</param>
/// <param name="Table">The table of the row at fault, or null.</param>
/// <param name="Column">The column at fault, by its name on devices, or null.</param>
internal sealed record RefusalDetail(string Code, string? Table = null, string? Column = null)
{
    /// <summary>Reads a hostile text. Returns false unless it is a result of <see cref="ToString"/>.</summary>
    public static bool TryParse(string? text, [NotNullWhen(true)] out RefusalDetail? detail)
    {
        detail = null;
        if (text?.Split('/', 4) is not [var code, var table, var column] || !IsCode(code) || !IsName(table) || !IsName(column)) return false;
        detail = new(code, table.Length > 0 ? table : null, column.Length > 0 ? column : null);
        return true;
    }

    /// <summary>Returns the detail in a hostile text, or null if it has none.</summary>
    public static RefusalDetail? In(string? text) => TryParse(text, out var detail) ? detail : null;

    /// <summary>Returns the detail for the other items that are rejected with the one at fault.</summary>
    public RefusalDetail WithoutColumn() => this with { Column = null };

    /// <summary>Returns the stored form. It leaves out a table or column that is no valid name, because a device can make those up.</summary>
    public override string ToString() => $"{Code}/{NameOrEmpty(Table)}/{NameOrEmpty(Column)}";

    private static string NameOrEmpty(string? name) => name is not null && IsName(name) ? name : "";

    private static bool IsCode(string code) => code.Length is > 0 and <= CodeLengthMax && code.All(unit => char.IsAsciiLetterLower(unit) || unit == '-');

    private static bool IsName(string name) => name.Length <= NameLengthMax && name.All(unit => char.IsLetterOrDigit(unit) || unit is '_' or '.');

    // With these lengths, the longest refusal still fits into the message that earlier releases accept.
    private const int CodeLengthMax = 32, NameLengthMax = 64;
}

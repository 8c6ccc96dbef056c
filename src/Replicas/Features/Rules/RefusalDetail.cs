namespace Hhs.Actors.Objects;

/// <summary>The parts of a refusal that a program can read, beside its text for the user.</summary>
/// <param name="Code">The kind of refusal, such as <c>too-long</c>.</param>
/// <param name="Table">The table of the row at fault, or null.</param>
/// <param name="Column">The column at fault, by its name on devices, or null.</param>
internal sealed record RefusalDetail(string Code, string? Table = null, string? Column = null);

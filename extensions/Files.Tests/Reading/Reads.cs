using System.Text;
using Hhs.Model.Json;

namespace Hhs.Files.Tests.Reading;

/// <summary>Files that are only in memory, and what is read from them.</summary>
internal static class Reads
{
    public static SourceFile File(string text, string name = "people.csv") => File(Encoding.UTF8.GetBytes(text), name);

    public static SourceFile File(byte[] bytes, string name = "people.csv") => new(name, () => new MemoryStream(bytes));

    /// <summary>The rows as JSON, with what is not taken in their place.</summary>
    public static string[] Rows(SourceFile file, ImportOptions? options = null, string? valueName = null) =>
        [.. file.Scan(options ?? new(), valueName, CancellationToken.None).Rows().Select(row => row.Problem is { } why ? $"line {row.Line}: {why}" : row.AsValue?.ToString() ?? "")];

    public static string[] Rows(string text, ImportOptions? options = null, string? valueName = null) => Rows(File(text), options, valueName);

    /// <summary>The message for a file that is not taken, and the option that decides.</summary>
    public static (string Cause, string? Option) Refused(SourceFile file, ImportOptions? options = null, string? valueName = null)
    {
        var refused = Assert.Throws<ImportException>(() => Rows(file, options, valueName));
        return (refused.Cause, refused.Option);
    }

    public static string Json(params (string, Literal)[] entries) => Literal.Map.Of(entries).ToString();
}

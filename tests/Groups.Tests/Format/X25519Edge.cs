using System.Text.Json;

namespace Hhs.Groups.Tests;

/// <summary>A case of Vectors/x25519-edges.json. Browser.Tests compiles this file too.</summary>
internal sealed record X25519Edge(string Name, string Scalar, string Point, bool IsUsable, string Product)
{
    public static IReadOnlyList<X25519Edge> All { get; } = Read();

    /// <summary>The product in hexadecimal, or "refused" if it is zero.</summary>
    public string Outcome => Product.All(digit => digit == '0') ? Refused : Product;

    private static X25519Edge[] Read()
    {
        using var file = JsonDocument.Parse(File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "Vectors", "x25519-edges.json")));
        return file.RootElement.GetProperty("cases").Deserialize<X25519Edge[]>(JsonSerializerOptions.Web)!;
    }

    public const string Refused = "refused";
}

using Hhs.Model.Hashing;

namespace Hhs.Bench.Fuzz;

/// <summary>Inputs that reached new places, kept for later runs: files named by their hashes.</summary>
internal static class KeptInputs
{
    public static IEnumerable<byte[]> Read(string folder, string row) =>
        Directory.Exists(Path.Join(folder, row))
            ? [.. Directory.EnumerateFiles(Path.Join(folder, row)).Order(StringComparer.Ordinal).Select(File.ReadAllBytes)]
            : [];

    public static void Write(string folder, string row, IEnumerable<byte[]> inputs)
    {
        Directory.CreateDirectory(Path.Join(folder, row));
        foreach (byte[] input in inputs)
        {
            string file = Path.Join(folder, row, Convert.ToHexStringLower(ContentHash.Of(input).ToBytes().AsSpan(0, 8)));
            if (!File.Exists(file)) File.WriteAllBytes(file, input);
        }
    }
}

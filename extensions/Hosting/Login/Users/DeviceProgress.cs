using System.Globalization;
using System.Text;

namespace Hhs.Hosting;

/// <summary>The versions that a device has announced on its latest connection. It holds only hashes, so deleting a collection need not change it.</summary>
/// <param name="LastSeen">The time of the device's last message.</param>
/// <param name="IsConnected">True if the socket was still open.</param>
/// <param name="Versions">For the hash of each open name, the hash of the device's heads.</param>
internal sealed record DeviceProgress(DateTimeOffset LastSeen, bool IsConnected, IReadOnlyDictionary<ContentHash, ContentHash> Versions)
{
    public static ContentHash HashOf(string name) => ContentHash.Of(Encoding.UTF8.GetBytes(name));

    public static ContentHash HashOf(Position heads) => heads is [var only] ? only : HashOf(string.Join(' ', heads));

    public static DeviceProgress Parse(string text)
    {
        string[] parts = text.Split(' ');
        var versions = parts.Skip(2).Chunk(2).ToDictionary(pair => ContentHash.Parse(pair[0]), pair => ContentHash.Parse(pair[1]));
        return new(new(long.Parse(parts[0], CultureInfo.InvariantCulture), TimeSpan.Zero), parts[1] == "1", versions);
    }

    public bool HasVersions(IReadOnlyDictionary<ContentHash, ContentHash> versions) =>
        versions.Count == Versions.Count && versions.All(pair => Versions.TryGetValue(pair.Key, out var own) && own == pair.Value);

    public string ToText() => $"{LastSeen.UtcTicks} {(IsConnected ? 1 : 0)}{string.Concat(Versions.Select(pair => $" {pair.Key} {pair.Value}"))}";
}

using System.Text;

namespace Hhs.Hosting;

/// <summary>Says how far a server's store had come. A store that lacks a mark is older than the device that shows it.</summary>
/// <param name="Line">Names one run of one instance. A restored server writes on a new line, so it never catches up with a lost mark.</param>
/// <param name="Time">The time of the mark. It rises with each mark of a line.</param>
/// <param name="Devices">The devices that were last active on the line. The backup may not know them.</param>
internal sealed record StoreMark(string Line, DateTimeOffset Time, IReadOnlyList<AwaitedDevice> Devices)
{
    /// <summary>The mark of a device that has synced nothing yet. Every store has it, so it carries only a visit.</summary>
    public static readonly StoreMark Empty = new("", default, []);

    /// <summary>The connection on which the device has got the mark, or null if an earlier release has issued it.</summary>
    public DeviceVisit? Visit { get; init; }

    public static StoreMark Parse(byte[] bytes)
    {
        string[] parts = Encoding.UTF8.GetString(bytes).Split(' ');
        var byKind = parts.Skip(2).ToLookup(part => part.StartsWith(VisitPrefix, StringComparison.Ordinal));
        var devices = byKind[false].Select(id => new AwaitedDevice(id.TrimStart('-')) { HasLeft = id[0] == '-' });
        return new(parts[0], RecoveryState.ParseTime(parts[1]), [.. devices]) { Visit = byKind[true].Select(ParseVisit).FirstOrDefault() };
    }

    public byte[] ToBytes()
    {
        var text = new StringBuilder(UsualLength).Append(Line).Append(' ').Append(Time.UtcTicks);
        foreach (var device in Devices) text.Append(device.HasLeft ? " -" : " ").Append(device.Id);
        if (Visit is not null) text.Append(' ').Append(VisitPrefix).Append(Visit.Time.UtcTicks).Append('@').Append(Visit.Address);
        return Encoding.UTF8.GetBytes(text.ToString());
    }

    private static DeviceVisit ParseVisit(string text)
    {
        string[] parts = text[VisitPrefix.Length..].Split('@', 2);
        return new(parts[1], RecoveryState.ParseTime(parts[0]));
    }

    private const int UsualLength = 512;

    // A mark lists the visit among its devices. With this prefix, an earlier release reads it as a device that has left, and still accepts the mark.
    private const string VisitPrefix = "-@";
}

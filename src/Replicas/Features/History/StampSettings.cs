namespace Hhs.Replicas;

/// <summary>
/// Settings for the stamp (writer name and time) that is recorded with each write of a peer, or of a web page that writes through that
/// peer. HOCON: <c>hhs.name</c>, <c>hhs.times</c>.
/// </summary>
/// <param name="name">The name that other people see in the history; null for no name.</param>
/// <param name="includesTime">Whether stamps include the time of the write.</param>
internal sealed class StampSettings(string? name, bool includesTime)
{
    private readonly string? _name = Stamp.NormalizeName(name);

    /// <summary>Returns the stamp for a write at the current time.</summary>
    public Stamp Now(TimeProvider clock) => new(includesTime ? clock.GetUtcNow().ToUnixTimeMilliseconds() : 0, null, _name);

    /// <summary>The default settings, which record times but no name.</summary>
    public static readonly StampSettings Default = new(null, includesTime: true);
}

using Hhs.Model.Types;

namespace Hhs.Actors.Objects;

/// <summary>Settings of the stamps that a peer, or one of its pages, writes. HOCON: <c>hhs.name</c>, <c>hhs.times</c>.</summary>
/// <param name="name">What others see in the history; null for no name.</param>
/// <param name="tellsTimes">Whether they see when.</param>
internal sealed class StampSettings(string? name, bool tellsTimes)
{
    private readonly string? _name = Stamp.Clean(name);

    /// <summary>The stamp of what is written now.</summary>
    public Stamp Now(TimeProvider clock) => new(tellsTimes ? clock.GetUtcNow().ToUnixTimeMilliseconds() : 0, null, _name);

    /// <summary>Times, and no name.</summary>
    public static readonly StampSettings Default = new(null, tellsTimes: true);
}

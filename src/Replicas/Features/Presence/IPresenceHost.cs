using Hhs.Protocols.Presence;

namespace Hhs.Actors.Node;

/// <summary>Host of the <see cref="PresenceMachine"/> that handles speak to.</summary>
internal interface IPresenceHost
{
    /// <summary>The name that the host's settings give; null for none.</summary>
    string? OwnName { get; }

    /// <summary>Each of these ends all watching.</summary>
    CancellationToken[] PresenceEnds { get; }

    /// <summary>Throws where there is no presence, or no more.</summary>
    void RequirePresence();

    /// <summary>Passes a request on, after all earlier ones. Never throws: a host that has stopped drops it.</summary>
    void Tell(PresenceRequest request);
}

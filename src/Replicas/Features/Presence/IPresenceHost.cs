using Hhs.Protocols;

namespace Hhs.Replicas;

/// <summary>The node or peer that handles use for presence, which shows who has an object open now. It runs the <see cref="PresenceMachine"/>.</summary>
internal interface IPresenceHost
{
    /// <summary>The user's display name from the host's settings; null if none is set.</summary>
    string? OwnName { get; }

    /// <summary>The tokens that end all presence subscriptions when any one of them is cancelled.</summary>
    CancellationToken[] PresenceStopTokens { get; }

    /// <summary>Throws if the host does not support presence, or has stopped.</summary>
    void RequirePresence();

    /// <summary>Queues a request after all earlier requests. It never throws: a stopped host drops the request.</summary>
    void Post(PresenceRequest request);
}

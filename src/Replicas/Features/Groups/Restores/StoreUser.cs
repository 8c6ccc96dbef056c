namespace Hhs.Replicas;

/// <summary>The kind of process that has opened a store.</summary>
internal enum StoreUser
{
    /// <summary>An app, a page, or a node that is no relay. Its wait also runs while it is off.</summary>
    Device,

    /// <summary>It has a heartbeat, and its wait counts only the time in which it runs.</summary>
    Relay,

    /// <summary>A process without a network. It leaves a relay's heartbeat alone.</summary>
    Command,
}

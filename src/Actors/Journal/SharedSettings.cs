namespace Hhs.Actors;

/// <summary>Messages about the settings that several nodes share in one store.</summary>
internal static class SharedSettings
{
    /// <summary>Asks an actor to reload the blocked peers and the allow lists, because another node may have changed them.</summary>
    internal sealed record Reload
    {
        public static readonly Reload Instance = new();
    }

    /// <summary>Asks an actor to reload one object's allow list.</summary>
    internal sealed record ReloadAllowList(ContentHash Object);

    /// <summary>Published on the event stream when this node has changed an object's allow list.</summary>
    internal sealed record AllowListSet(ContentHash Object);

    /// <summary>Published on the event stream when this node has blocked or unblocked a peer, or has changed the sealer's wait.</summary>
    internal sealed record Changed
    {
        public static readonly Changed Instance = new();
    }
}

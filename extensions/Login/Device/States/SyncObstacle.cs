namespace Hhs.Login;

/// <summary>The reason why a collection of the server is not synced.</summary>
/// <param name="Text">The reason as users read it.</param>
internal sealed record SyncObstacle(string Text)
{
    /// <summary>Whether the server should remove the obstacle soon. If it does not, the sync has stalled.</summary>
    public bool AwaitsServer { get; private init; }

    /// <summary>Whether it is a known failure, which the sync state shows at once.</summary>
    public bool IsTrouble { get; private init; }

    public static SyncObstacle Trouble(string text) => new(text) { IsTrouble = true };

    private static SyncObstacle Awaiting(string thing) => new($"waiting for {thing}") { AwaitsServer = true };

    public static readonly SyncObstacle Connection = new("waiting for a connection");
    public static readonly SyncObstacle Erasing = new("erasing old data on this device");
    public static readonly SyncObstacle EarlierWrites = new("waiting for your earlier writes to other collections");

    public static readonly SyncObstacle List = Awaiting("the list of your collections");
    public static readonly SyncObstacle Answer = Awaiting("the server to check your access");
    public static readonly SyncObstacle Move = Awaiting("the collection's new copy");
    public static readonly SyncObstacle Heads = Awaiting("the server's latest version");
    public static readonly SyncObstacle Entries = Awaiting("the server's changes");
    public static readonly SyncObstacle Permissions = Awaiting("the collection's permissions");
    public static readonly SyncObstacle Grant = Awaiting("your permission to write");
    public static readonly SyncObstacle Writes = Awaiting("the server to save your writes");
    public static readonly SyncObstacle Files = Awaiting("the server to save your files");
}

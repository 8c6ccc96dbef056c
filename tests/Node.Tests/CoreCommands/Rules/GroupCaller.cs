namespace Hhs.Node.Tests.Commands.Spaces;

/// <summary>A member's device, which uses the group 'club' through one API. Each call is the first after a start, and only a sync dials.</summary>
internal abstract class GroupCaller : IDisposable
{
    protected DataFolder Data { get; } = new();

    public static GroupCaller Of(string api) => api switch
    {
        "typed" => new TypedCaller(),
        "page" => new PageCaller(),
        _ => new ToolCaller(),
    };

    public static readonly string[] Apis = ["typed", "page", "tool"];

    public abstract Task JoinAsync(string invitation);

    /// <summary>Returns when this device has the sealer's writes, and the verdicts of its own.</summary>
    public abstract Task SyncAsync();

    public abstract Task<string> PayAsync(int minutes);

    public abstract Task<string> BorrowAsync();

    public abstract Task<string> RetryAsync(string entry);

    public abstract Task DismissAsync(string entry);

    public abstract Task<Lost[]> ReviewAsync();

    public abstract Task<bool> IsDeliveredAsync(string entry);

    /// <summary>Returns the state of an entry in the manual's words.</summary>
    public abstract Task<string> StateAsync(string entry);

    /// <summary>Returns true if a final transaction or retry is reported as a success.</summary>
    public abstract Task<bool> HasSucceededAsync(string entry);

    public void Dispose() => Data.Dispose();

    protected static string State(bool isLive, bool isFinal) => (isLive ? "" : "rolled back, ") + (isFinal ? "final" : "not final");

    public sealed record Lost(string Entry, string Reason);
}

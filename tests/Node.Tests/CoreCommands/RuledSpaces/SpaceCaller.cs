using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Hashing;

namespace Hhs.Node.Tests.Commands.Spaces;

/// <summary>A member's device, which uses the space 'club' through one API. Each call is the first after a start.</summary>
internal abstract class SpaceCaller : IDisposable
{
    /// <summary>The warnings so far, as one text.</summary>
    public string Warnings { get; set; } = "";

    /// <summary>The addresses that the next starts dial.</summary>
    public PeerAddress[] Peers { get; set; } = [];

    protected DataFolder Data { get; } = new();

    public static SpaceCaller Of(string api) => api switch
    {
        "typed" => new TypedCaller(),
        "handle" => new HandleCaller(),
        "page" => new PageCaller(),
        _ => new ToolCaller(),
    };

    public static readonly string[] Apis = ["typed", "handle", "page", "tool"];

    public abstract Task<string> CardAsync();

    /// <summary>Starts the device, to exchange entries.</summary>
    public abstract Task WithObjectAsync(ContentHash id, Func<ObjectHandle, Task> use);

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

    /// <summary>Copies all entries. This is no sync, so the sealer does not begin to seal by itself.</summary>
    public static async Task CarryAsync(ObjectHandle from, ObjectHandle to)
    {
        var log = await from.SendAsync<ObjectProtocol.Log>(new ObjectProtocol.GetLog(0, 1000));
        await to.SendAsync<ObjectProtocol.Applied>(new ObjectProtocol.Take(log.Entries));
    }

    /// <summary>Returns a handle of an object that a node may lack. Opening it would wait for a peer, so the host comes from another object.</summary>
    public static async Task<ObjectHandle> HandleOfAsync(HhsNode node, ContentHash id) => new((await node.CounterAsync("other")).Object.Host, id);

    protected static string State(bool isLive, bool isFinal) => (isLive ? "" : "rolled back, ") + (isFinal ? "final" : "not final");

    public sealed record Lost(string Entry, string Reason, string Winners);
}

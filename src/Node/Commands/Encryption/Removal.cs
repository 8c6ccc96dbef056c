using Hhs.Actors.Node;
using Hhs.Node.Commands.Nodes;

namespace Hhs.Node.Commands.Members;

/// <summary>Peers' part in the removal of a member or a link: <c>hhs members OBJECT remove</c> and <c>close</c>.</summary>
/// <remarks>
/// Texts that nobody here has heard of count no more afterwards, since they can have been written after the removal. So a peer that has the object is asked
/// first. It is told at once, too: others still write for whoever is removed.
/// </remarks>
internal sealed class Removal : IAsyncDisposable
{
    private readonly Report _report;
    private readonly HhsNode _node;
    private readonly bool _isHeard;

    private Removal(Report report, HhsNode node, ObjectHandle handle, bool isHeard) => (_report, _node, Object, _isHeard) = (report, node, handle, isHeard);

    /// <summary>The object, with all that its peers have.</summary>
    public ObjectHandle Object { get; }

    /// <summary>Starts a node, and waits until the peers that have an object have said what is new.</summary>
    /// <param name="context">The command's.</param>
    /// <param name="target">The object, as it was named.</param>
    /// <param name="peers">Peers beside those that the object was synced with.</param>
    /// <param name="cancel">Ends the wait.</param>
    public static async Task<Removal> BeginAsync(CommandContext context, string target, string[] peers, CancellationToken cancel)
    {
        if (!context.HasStore) throw CommandException.NotFound($"there is no store in {context.DataDirectory}: give another --data");
        var node = await KnownPeers.StartAsync(context, journal => [new ObjectNames(journal).Resolve(target)], peers, cancel);
        try
        {
            var handle = await ObjectCommand.OpenAsync(new(node.Borrow(), node.Identity), target, null);
            if ((await node.PeersAsync(cancel)).Count > 0) await node.Keeper.Home.HasComeAsync(handle, context.Settings.Objects.FetchTimeout);
            return new(context.Report, node, handle, await handle.ProgressAsync(cancel) is { Peers: > 0, Behind: 0 });
        }
        catch
        {
            await node.DisposeAsync();
            throw;
        }
    }

    /// <summary>Hands the object to the peers that have it, and warns where there is none.</summary>
    /// <param name="unheard">The consequence, if none could be asked before.</param>
    public async Task EndAsync(string unheard)
    {
        var untaken = await KnownPeers.HandOverAsync(_node, [Object.Id]);
        if (!_isHeard) _report.Warn($"no peer could be asked first, so {unheard}");
        if (untaken.Count > 0) _report.Warn("no peer has this change yet: it takes effect for the others once this device has synced with them");
    }

    public ValueTask DisposeAsync() => _node.DisposeAsync();
}

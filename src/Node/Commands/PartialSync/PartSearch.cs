using System.Diagnostics;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Parts;
using Hhs.Model.Hashing;

namespace Hhs.Node.Commands.Parts;

/// <summary>The search for a part of an object: says at once that somebody could show it who is not believed, while others are waited for.</summary>
internal sealed class PartSearch(HhsNode node, ContentHash id, PartTerms terms, bool json)
{
    private readonly Stopwatch _sinceLook = Stopwatch.StartNew();
    private bool _hasWarned;

    /// <summary>Has the part here; fails when the node's own time for that is up.</summary>
    public Task<ObjectHandle> TakeAsync(CancellationToken cancel) =>
        terms.ThenWhole ? node.OpenByStateAsync(id, terms.Trusted, cancel) : node.TakePartAsync(id, terms.Selections, terms.Trusted, cancel);

    /// <summary>Looks whether there is something to say.</summary>
    public async Task LookAsync()
    {
        if (_hasWarned || _sinceLook.Elapsed < Often) return;
        _sinceLook.Restart();
        if (await WhyNotAsync() is not { IsDoubted: true } doubt) return;
        _hasWarned = true;
        Failure.Warn(Console.Error, json, doubt.Why);
    }

    /// <summary>Why the part has not come, where somebody has the object.</summary>
    public async Task<CommandException?> FailureAsync() =>
        await WhyNotAsync() is { IsFound: true } why ? new(ExitCode.Failed, $"the partial copy of {id} was not downloaded: {why.Why}") : null;

    /// <summary>Ends the search. What was here before stays; what never came is looked for no more, as a whole object is not.</summary>
    public async Task EndAsync()
    {
        if (new StoredPart(node.Journal, id) is { Terms: not null, Head: null }) await node.DropPartAsync(id, CancellationToken.None);
    }

    private async Task<PartActor.Trouble?> WhyNotAsync()
    {
        try
        {
            return await node.WhyNoPartAsync(id);
        }
        catch (HhsException)   // the search has not begun, or has ended
        {
            return null;
        }
    }

    private static readonly TimeSpan Often = TimeSpan.FromSeconds(1);
}

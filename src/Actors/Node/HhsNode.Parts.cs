using Hhs.Actors.Objects;
using Hhs.Model.Hashing;
using Hhs.Model.States;

namespace Hhs.Actors.Node;

// Objects of which only a part is here. Source: docs/partial-sync.md.
public sealed partial class HhsNode
{
    /// <summary>Takes, lists and drops partial copies of large objects.</summary>
    public NodeParts Parts => field ??= new(_link, Journal);

    /// <summary>Why a part is not here that was asked for.</summary>
    internal Task<PartActor.Trouble> WhyNoPartAsync(ContentHash id, CancellationToken cancel = default) =>
        _link.AskAsync<PartActor.Trouble>(id, PartActor.GetTrouble.Instance, cancel);

    /// <summary>Signs what an object comes to, as it is here.</summary>
    /// <exception cref="HhsException">Not all of it is here, or its type does not tell what it holds.</exception>
    internal async Task<StateClaim> ClaimAsync(ObjectHandle handle, CancellationToken cancel = default)
    {
        var head = await handle.AskAsync<StateHead>(new StateMessages.GetHead(), null, cancel).ConfigureAwait(false);
        return await _link.AskAsync<StateClaim>(new NodeProtocol.ClaimState(head), cancel: cancel).ConfigureAwait(false);
    }
}

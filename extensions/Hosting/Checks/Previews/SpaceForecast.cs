using Hhs.Login;
using Hhs.Model.Types.Space;

namespace Hhs.Hosting;

/// <summary>Foresees the transactions of a backlog, by applying each to the state that the earlier ones have left.</summary>
/// <remarks>A transaction is judged at the server's heads, so its refused predecessors make no difference.</remarks>
internal sealed class SpaceForecast(ReplicatedSpace space, SpacePreview preview) : IWriteForecast
{
    private Settlement? _assumed;   // Null until a transaction is assumed to be saved.
    private Settlement? _after;
    private Entry? _entry;
    private bool _isUnknown;

    private Settlement Present => space.Settle(space.Scope.Log.FrontierVersion);

    public ProposedWrite? Preview(Entry entry, bool mayBeUndo)
    {
        _entry = entry;
        return _isUnknown ? null : preview.Of(space, entry, _assumed ?? Present, out _after);
    }

    public ProposedWrite? PreviewAlone() => preview.Of(space, _entry!);

    public void Assume(IReadOnlyList<ItemRefusal>? refusals)
    {
        if (refusals is null) _isUnknown = true;
        else if (refusals.Count == 0) _assumed = _after;
    }
}

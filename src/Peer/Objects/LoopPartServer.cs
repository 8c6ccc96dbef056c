using Hhs.Protocols;
using Hhs.Protocols.Parts;
using Hhs.Protocols.Sync;

namespace Hhs.Peer.Objects;

/// <summary>Server of an object's states in a tab, on its event loop. As long as no peer holds a part, no state is made.</summary>
/// <param name="of">The whole object.</param>
/// <param name="objects">Has the key that signs claims, and the loop.</param>
/// <param name="tell">Passes an answer to the sync machine.</param>
internal sealed class LoopPartServer(LoopObject of, LoopObjects objects, Action<SyncInput.PartTold> tell)
{
    private readonly PartServer _server = new(objects.Identity);
    private IDisposable? _due;

    public void Asked(PeerId peer, PartMessage message)
    {
        var began = Now;
        var told = _server.Asked(of.Object!, of.Local.Durable.Version, peer, message, began);
        Tell(told, Now - began);
    }

    public void Left(PeerId peer) => _server.Left(peer);

    public void Grew()
    {
        _server.Grew(Now);
        Tell([]);
    }

    public void End() => _due?.Dispose();

    private TimeSpan Now => objects.Loop.Now;

    private void OnDue()
    {
        var began = Now;
        var told = _server.TimePassed(of.Object!, of.Local.Durable.Version, began);
        _server.Took(Now - began, Now);
        Tell(told);
    }

    private void Tell(IReadOnlyList<(PeerId To, PartMessage Message)> told, TimeSpan took = default)
    {
        foreach (var (to, message) in told) tell(new(to, message, Now) { Took = took });
        _due?.Dispose();
        _due = _server.NextAt is { } next ? objects.Loop.After(next > Now ? next - Now : TimeSpan.Zero, OnDue) : null;
    }
}

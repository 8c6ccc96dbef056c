using Hhs.Loop;
using Hhs.Peer.Sessions;

namespace Hhs.Simulation.Tests.Peers;

/// <summary>Dials among honest peers: each backs off from one that is away, and in the end is connected and dials no more.</summary>
internal sealed class DialCheck(PeerWorld world)
{
    private readonly Dictionary<(string From, string To), (LoopPeer Life, List<Dial> Dials)> _pairs = [];

    private readonly record struct Dial(TimeSpan At, bool IsInVain);

    /// <summary>Dials in vain that came too fast; null while there were none.</summary>
    public Violation? Haste { get; private set; }

    public void Note(string from, string to, bool isInVain)
    {
        // Hostile peers have themselves removed and added again, which begins the pauses anew. So does a restart.
        if (!world.Honest.Any(peer => peer.Name == to) || world.All.FirstOrDefault(peer => peer.Name == from) is not { } caller) return;
        if (!_pairs.TryGetValue((from, to), out var pair) || pair.Life != caller.Tab) _pairs[(from, to)] = pair = (caller.Tab, []);
        var now = world.World.Now;
        pair.Dials.Add(new(now, isInVain));
        int inVain = Enumerable.Reverse(pair.Dials).TakeWhile(dial => dial.IsInVain && now - dial.At < InVainWithin).Count();
        if (inVain > InVainMax) Haste ??= new(Name, $"{from} has dialled {to} {inVain} times in vain within {InVainWithin.TotalSeconds} s");
    }

    /// <summary>Tells a peer to dial at once. That resets its back-off, so its earlier dials no longer count as too fast.</summary>
    public void DialNow(HonestPeer caller)
    {
        ResetPauses(caller);
        caller.Tab.DialNow();
    }

    /// <summary>Honest peers, each with those of the others that it stays connected to.</summary>
    public List<(HonestPeer Caller, HonestPeer Called, PeerState State)> Kept() =>
        [.. from caller in world.Honest
            from state in caller.Tab.Peers
            from called in world.Honest
            where state.Address == called.Address.ToString()
            select (caller, called, state)];

    /// <summary>Waits for the dials that pages have put off.</summary>
    /// <remarks>A page tries a failed address once more after a minute, although its peer has dialled it.</remarks>
    public void AwaitPostponed()
    {
        if (!AreAllConnected()) world.Until(PostponedSecondsMax, AreAllConnected);

        bool AreAllConnected() => Kept().TrueForAll(kept => kept.State.IsConnected);
    }

    /// <summary>Forgets a peer's dials, because its back-off starts again.</summary>
    public void ResetPauses(HonestPeer caller)
    {
        foreach (var (_, pair) in _pairs.Where(each => each.Key.From == caller.Name)) pair.Dials.Clear();
    }

    /// <summary>Checks a minute in which nothing went wrong.</summary>
    public Violation? AtRest(TimeSpan since)
    {
        foreach (var (caller, called, state) in Kept().Where(kept => kept.Caller.IsUp && kept.Called.IsUp))
        {
            int dials = _pairs.GetValueOrDefault((caller.Name, called.Name)).Dials?.Count(dial => dial.At >= since) ?? 0;
            if (dials > AtRestMax) return new(Name, $"{caller.Name} still dials {called.Name}, {dials} times a minute");
            // A page does not try a failed address again while its peer has dialled it.
            bool isCalled = caller.Tab.Sessions.Any(one => one is { IsOpen: true, Origin.ExpectedKey: null } && one.Remote!.KeyId == called.Tab.Identity.KeyId);
            if (!state.IsConnected && !isCalled) return new(Name, $"{caller.Name} is not connected to {called.Name}: {state.Trouble}");
        }
        return null;
    }

    private const string Name = "dials";
    private const int AtRestMax = 2;   // one that has waited for a hostile peer's connection to end, and one that crosses
    private const int InVainMax = 7;   // the shortest pauses that are allowed leave room for five
    private const double PostponedSecondsMax = 60;
    private static readonly TimeSpan InVainWithin = TimeSpan.FromSeconds(10);
}

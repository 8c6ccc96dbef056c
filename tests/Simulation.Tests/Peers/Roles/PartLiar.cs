using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Tests;
using Hhs.Protocols;

namespace Hhs.Simulation.Tests.Peers.Roles;

/// <summary>Claims the states that honest peers claim, so that it is asked for them, and answers with something else.</summary>
internal sealed class PartLiar(PeerWorld world, string name, int seed, Team team) : HostilePeer(world, name, seed, team)
{
    private readonly Dictionary<ContentHash, SignedSnapshot> _claims = [];   // the newest of each object
    private readonly Dictionary<ContentHash, ObjectState> _states = [];
    private readonly HashSet<Line> _followed = [];   // by who holds a part: others would throw it out for a claim
    private readonly HashSet<HonestPeer> _phones = [.. world.Phones.Select(phone => phone.Peer)];   // those that are dialled like all others
    private readonly bool _isSlow = new Random(seed).Next(3) == 0;   // then its questions pile up

    protected override double TurnMs => World.IsCalm ? 3000 : 600;

    protected override int Slowness => _isSlow ? 1_000 : 1;

    protected override void Act()
    {
        foreach (var phone in World.Phones.Select(phone => phone.Peer)) if (_phones.Add(phone)) Dial(phone);
        base.Act();
    }

    protected override void Speak(Line line)
    {
        if (!_claims.TryGetValue(line.Object, out var claim))
        {
            line.Say(Bytes(new PartMessage.Follow()));
            return;
        }
        if (_isSlow) for (int i = 0; i < 200; i++) line.Say(Bytes(new PartMessage.Ask(i, claim.Head.Root, StateNames.Authority, StateRange.All)));
        if (!_followed.Contains(line) && Random.Next(30) > 0) return;
        line.Say(Bytes(new PartMessage.Claim(SignedSnapshot.Make(claim.Head, Key))));
        switch (Random.Next(12))
        {
            case 0: line.Say(Bytes(new PartMessage.Claim(claim))); break;
            case 1: line.Say(Written(2, CanonicalJson.Write(Misspelling.Of(claim.ToLiteral(), Random, () => Random.Next(10))))); break;
            case 2: line.Say(Written(2, CanonicalJson.Write(claim.ToLiteral().With("state", Misspelling.Of(claim.Head.ToLiteral(), Random, () => Random.Next(10)))))); break;
            case 3: line.Say(News([Invented()])); break;   // it is asked for that
        }
    }

    protected override void Heard(Line line, ReadOnlyMemory<byte> message)
    {
        if (SyncMessage.TryDecode(message.Span, out var asked, out _) && asked is SyncMessage.HeaderRequest { RequestId: var id } && Peek(line.Object) is { } known)
        {
            var last = Operations.Entry(known, known.Object!.Scope.PayloadOf(known.Log.Count - 1), known.Log.HeaderOf(known.Log.Count - 1).PrevEntryHashes);
            line.Say(Answer(id, 5, last));
            line.Say(Answer(id, 5));
        }
        if (!PartMessage.IsPartMessage(message.Span) || !PartMessage.TryRead(message, out var said, out _)) return;
        switch (said)
        {
            case PartMessage.Claim(var claim): _claims[line.Object] = claim; break;
            case PartMessage.Follow: _followed.Add(line); break;
            case PartMessage.Ask ask: Lie(line, ask.Number, ask.State, ask.Collection, ask.Range); break;
            case PartMessage.AskChanges ask: Lie(line, ask.Number, ask.State, ask.Collection, ask.Range); break;
            case PartMessage.Covers ask: line.Say(Bytes(new PartMessage.Covered(ask.Number, (ulong)Random.NextInt64()))); break;
        }
    }

    private void Lie(Line line, int number, ContentHash root, string collection, StateRange range)
    {
        switch (Random.Next(9))
        {
            case 0: break;   // nothing at all
            case 1: line.Say(Bytes(new PartMessage.Covered(number, 1))); break;
            case 2: line.Say(Written(4, [.. Number(number), .. Number(PartMessage.ProofBytesMax + 1)])); break;
            case 3: line.Say(Bytes(new PartMessage.Answer(number, Number(StateLimits.LevelsMax + 1)))); break;
            case 4: line.Say(Bytes(new PartMessage.Answer(number, Proofs(line.Object, root, StateNames.Authority, range)))); break;
            case 5:
                byte[] changed = Proofs(line.Object, root, collection, range);
                if (changed.Length > 0) changed[Random.Next(changed.Length)] ^= (byte)(1 << Random.Next(8));
                line.Say(Bytes(new PartMessage.Answer(number, changed)));
                break;
            default: line.Say(Bytes(new PartMessage.Answer(number, Proofs(line.Object, root, collection, Later(line.Object, root, collection, range))))); break;
        }
    }

    // What begins only behind the first leaf: all of it is true, and what comes before is left out.
    private StateRange Later(ContentHash id, ContentHash root, string collection, StateRange range) =>
        range is not StateRange.Keys(_, var upTo) ? new StateRange.Last(1)
        : StateOf(id, root)?.TryGet(collection, out var tree) == true && tree.Leaves.Length > 1 ? new StateRange.Keys(tree.Leaves[1].LastKey, upTo) : range;

    private byte[] Proofs(ContentHash id, ContentHash root, string collection, StateRange range)
    {
        var buffer = new JsonBuffer();
        if (StateOf(id, root) is { } state) StateAnswer.Write(Peek(id)!.Object!, state, collection, range, 100_000, buffer);
        return buffer.Written.ToArray();
    }

    private ObjectState? StateOf(ContentHash id, ContentHash root)
    {
        if (_states.TryGetValue(root, out var known)) return known;
        if (!_claims.TryGetValue(id, out var claim) || Peek(id) is not { Object: { } obj } replica || !replica.Log.TryVersion(claim.Head.Tips, out var at)) return null;
        return _states[root] = ObjectState.Of(obj, at);
    }

    private static byte[] Number(int number)
    {
        var buffer = new JsonBuffer();
        Varint.Write(number, buffer);
        return buffer.Written.ToArray();
    }

    private static byte[] Written(byte kind, byte[] rest) => [4, kind, .. rest];
}

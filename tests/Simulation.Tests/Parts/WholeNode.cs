using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols;
using Hhs.Protocols.Sync;
using Hhs.Protocols.Tests.Parts;

namespace Hhs.Simulation.Tests.Parts;

/// <summary>A node of ours that has all of the object, and shows parts of it.</summary>
internal class WholeNode(World world, string name, int seed, SyncSettings settings) : NativeNode(world, name, seed, settings)
{
    private readonly SecretKey _key = SecretKey.FromSeed(ContentHash.Of(BitConverter.GetBytes(seed)).ToBytes());
    private PartServer _server = null!;
    private ModelCopy _copy = null!;

    public override bool TakesParts => true;

    public override KeyId? KeyId => _key.KeyId;

    /// <summary>What it has, as the object shows it.</summary>
    public IEnumerable<string> Notes => Replica.Entries.Select(entry => _copy.PayloadOf(entry).Text("element")).OfType<string>().Distinct().Order(StringComparer.Ordinal);

    public override void Start()
    {
        _copy ??= Open();
        _server = new(_key);
        base.Start();
    }

    public override void Left(PeerId peer)
    {
        base.Left(peer);
        _server.Unsubscribe(peer);
    }

    protected ModelCopy Copy => _copy;

    protected virtual ModelCopy Open() => new(Replica);

    protected override void Admitted(IReadOnlyList<ContentHash> entries)
    {
        base.Admitted(entries);
        _server.OnChanged(World.Now);
        WakeServer();
    }

    protected override void Asked(PeerId peer, PartMessage message)
    {
        Tell(_server.HandleRequest(_copy.Object, _copy.Now, peer, message, World.Now));
        WakeServer();
    }

    private void WakeServer()
    {
        if (_server.NextAt is not { } at) return;
        var server = _server;
        World.After(at > World.Now ? at - World.Now : TimeSpan.Zero, () =>
        {
            if (server != _server) return;
            Tell(_server.BuildIfDue(_copy.Object, _copy.Now, World.Now));
            WakeServer();   // a large state is made piece by piece
        });
    }

    private void Tell(IReadOnlyList<(PeerId To, PartMessage Message)> answers)
    {
        foreach (var (to, message) in answers) Do(new SyncInput.PartResponse(to, message, World.Now));
    }
}

/// <summary>Claims what is true, and shows something else, or nothing.</summary>
internal sealed class LyingShower(World world, string name, int seed, SyncSettings settings) : WholeNode(world, name, seed, settings)
{
    protected override void Send(PeerId peer, ReadOnlyMemory<byte> message)
    {
        byte[] bytes = message.ToArray();
        if (PartMessage.IsForPart(bytes) && bytes[1] != 2)
        {
            if (World.Random.Next(4) == 0)
            {
                Drained(peer, bytes.Length);
                return;
            }
            bytes[World.Random.Next(1, bytes.Length)] ^= (byte)World.Random.Next(1, 256);
        }
        base.Send(peer, bytes);
    }
}

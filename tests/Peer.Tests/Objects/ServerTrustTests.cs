using Hhs.Actors;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Loop;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Capabilities;
using Hhs.Model.Types.Record;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Objects;

/// <summary>The checks that a device skips for the entries of its own server, and those that it keeps.</summary>
public sealed class ServerTrustTests
{
    private readonly SecretKey _creator = SecretKey.Generate(SystemRandom.Instance), _stranger = SecretKey.Generate(SystemRandom.Instance);
    private readonly Entry _permissions, _record;

    public ServerTrustTests()
    {
        var capabilities = new Dictionary<string, string[]> { ["write"] = ["creator"] };
        _permissions = Entry.Make(CapabilityPayloads.Create(CapabilityType.Ours, "team", [_creator.PublicKey], capabilities), Position.Empty);
        var rules = new AuthorityRules($"{_permissions.Hash}", new Dictionary<string, string> { ["set"] = "write" }, [], RefAdvanceCreators: true);
        _record = Entry.Make(rules.WriteTo(RecordPayloads.Create("board")), Position.Empty);
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("the server", true)]
    [InlineData("the server, with the full check", false)]
    [InlineData("the creator, without a login", false)]
    [InlineData("a server that has not created the permissions", false)]
    public async Task A_wrong_signature_is_refused_unless_the_server_of_the_object_sends_it(string sender, bool isAdmitted)
    {
        var forged = Write("forged", _creator, signer: _stranger);
        var identity = sender.StartsWith("the", StringComparison.Ordinal) ? _creator : _stranger;
        var role = sender.EndsWith("login", StringComparison.Ordinal) ? PeerRole.Mesh : PeerRole.Server;
        var heads = await SyncAsync(forged, identity, role, verifiesAll: sender.EndsWith("check", StringComparison.Ordinal));
        Assert.Equal(isAdmitted, heads.Contains(forged.Hash));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_entry_of_the_server_is_refused_if_its_author_has_no_permission()
    {
        var unauthorized = Write("unauthorized", _stranger, signer: _stranger);
        Assert.DoesNotContain(unauthorized.Hash, await SyncAsync(unauthorized, _creator, PeerRole.Server, verifiesAll: false));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_entry_of_the_server_is_refused_if_it_does_not_match_its_hash()
    {
        var (announced, sent) = (Write("announced", _creator, _creator), Write("sent", _creator, _creator));
        var server = new LyingPeer(_record, _ => (announced.Hash, announced.Header, sent.Payload)) { Identity = _creator, Role = PeerRole.Server };
        await using var device = new LoopPeer(new MemoryJournal(), server.ConnectAsync);
        var copy = await FollowAsync(device, server);
        await Eventually.Holds(() => device.Peers is [{ IsConnected: false, Trouble: not null }], "the server is disconnected");
        Assert.Equal(1, (await copy.StatusAsync()).Entries);
    }

    // A valid entry follows the doubtful one, so its arrival shows that the doubtful one was judged.
    private async Task<Position> SyncAsync(Entry doubtful, SecretKey sender, PeerRole role, bool verifiesAll)
    {
        var valid = Write("valid", _creator, _creator);
        var peer = new LyingPeer(_record, number => Describe(number == 0 ? doubtful : valid)) { Identity = sender, Role = role };
        await using var device = new LoopPeer(new MemoryJournal(), peer.ConnectAsync);
        device.Replicas.VerifiesAllSignatures = verifiesAll;
        var copy = await FollowAsync(device, peer);
        await Eventually.Holds(async () => (await copy.StatusAsync()).Frontier.Contains(valid.Hash), "the valid entry is here");
        return (await copy.StatusAsync()).Frontier;

        static (ContentHash, Header, Literal) Describe(Entry entry) => (entry.Hash, entry.Header, entry.Payload);
    }

    private async Task<ObjectHandle> FollowAsync(LoopPeer device, LyingPeer peer)
    {
        await device.CreateAsync((Literal.Map)_permissions.Payload);
        var copy = await device.FollowAsync(_record.Hash);
        device.AddPeer(peer.Address);
        await copy.WhenHereAsync().WaitAsync(Hang.Wait);
        return copy;
    }

    private Entry Write(string value, SecretKey author, SecretKey signer)
    {
        var (payload, previous) = (RecordPayloads.Set(("title", value)).With(SignedPayload.Author, $"{author.KeyId}"), Position.Of(_record.Hash));
        byte[] signature = signer.Sign(BoundSignature.MessageOf(payload, _record.Hash, RecordType.Id, previous));
        return Entry.Make(payload.With(SignedPayload.Signature, Convert.ToBase64String(signature)), previous);
    }
}

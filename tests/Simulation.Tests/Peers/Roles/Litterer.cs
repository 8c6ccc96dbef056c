using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Simulation.Tests.Peers.Roles;

/// <summary>Names two thousand attachments: nothing, first entries without pieces, the team's objects, and photos with a false size.</summary>
internal sealed class Litterer(PeerWorld world, string name, int seed, Team team) : HostilePeer(world, name, seed, team)
{
    private readonly Dictionary<ContentHash, Literal> _hollow = [];
    private readonly List<Entry> _entries = [];
    private readonly bool _accepts = seed % 2 == 0;   // each question then waits for it

    protected override double TurnMs => 2000;

    protected override IEnumerable<ContentHash> Objects => [Team.Album!.Open];

    protected override bool Shares(string topic) => _accepts || topic == Team.Album!.Open.ToString() || _hollow.ContainsKey(ContentHash.Parse(topic));

    protected override void Speak(Line line)
    {
        if (line.Object != Team.Album!.Open || Peek(line.Object) is not { } replica) return;
        while (_entries.Count < Items)
        {
            Team.Album.Litter.Add($"{Name}-{_entries.Count}");
            var photos = Literal.Map.Of(("photos", new Literal.Array([.. Enumerable.Range(0, InItem).Select(_ => Reference())])));
            var put = new MapMessages.Put([new(Team.Album.Litter[^1], true, photos)]).Build(replica.Object!, replica.Log.VersionOf(0), Key, out _)!;
            _entries.Add(Operations.Entry(replica, put, [_entries.Count == 0 ? replica.Id : _entries[^1].Hash]));
        }
        if (!replica.Log.Contains(_entries[^1].Hash)) line.Say(News([_entries[^1].Hash], _entries));
    }

    protected override void Heard(Line line, ReadOnlyMemory<byte> message)
    {
        if (_hollow.TryGetValue(line.Object, out var create) && SyncMessage.TryDecode(message.Span, out var said, out _) && said is SyncMessage.InitRequest)
            line.Say(new SyncMessage.InitResponse(line.Object, create));
    }

    private Literal Reference()
    {
        var photos = Team.Album!.Photos;
        var id = Random.Next(200) switch
        {
            0 => Team.All[Random.Next(Team.All.Length)],
            1 when photos.Count > 0 => photos[Random.Next(photos.Count)].Id,
            2 or 3 => Hollow(),
            _ => Invented(),
        };
        return Attachment.Create(id, Invented().ToBytes(), "a", Random.Next(2) == 0 ? 1 : Random.Next(1, 4 * PieceCodec.Bytes),
            type: null, preview: null).ToLiteral();
    }

    private ContentHash Hollow()
    {
        byte[] hashes = new byte[(Random.Next(2) == 0 ? 1 : 1_000) * ContentHash.SizeBytes];
        Random.NextBytes(hashes);
        var create = Entry.Make(AttachmentPayloads.Create(hashes), Position.Empty);
        _hollow.Add(create.Hash, create.Payload);
        return create.Hash;
    }

    private const int Items = 8, InItem = 250;
}

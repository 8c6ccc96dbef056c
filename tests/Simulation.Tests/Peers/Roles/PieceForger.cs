using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Protocols;

namespace Hhs.Simulation.Tests.Peers.Roles;

/// <summary>Sends the beginning of a photo, and then a piece of its own, a true one at a wrong place, or one more than there are.</summary>
internal sealed class PieceForger(PeerWorld world, string name, int seed, Team team) : PhotoRole(world, name, seed, team)
{
    protected override bool ClaimsCopies => true;

    protected override double TurnMs => World.IsCalm ? 10_000 : 1000;

    protected override void Speak(Line line, Photo photo)
    {
        var entries = Forged(photo);
        line.Say(News([entries[^1].Hash], entries));
    }

    protected override void Heard(Line line, Photo photo, SyncMessage said)
    {
        if (said is SyncMessage.InitRequest)
        {
            line.Say(new SyncMessage.InitResponse(photo.Id, Random.Next(4) == 0 ? AttachmentPayloads.Create([]) : photo.Entries[0].Payload));
            line.Say(News([photo.Entries[^1].Hash]));
        }
        else if (said is SyncMessage.HeaderRequest ask) line.Say(Answer(ask.RequestId, 0, Forged(photo)));
    }

    private Entry[] Forged(Photo photo)
    {
        int last = Random.Next(photo.Entries.Count);
        byte[] own = new byte[Random.Next(17, 2_000)];
        Random.NextBytes(own);
        var misplaced = photo.Entries[Math.Max(1, last)].Payload;
        var forged = Random.Next(3) switch
        {
            0 when last > 0 => Entry.Make(misplaced, [photo.Entries[last].Hash]),
            1 when last > 0 => Entry.Make(misplaced, Position.Of([photo.Entries[last - 1].Hash, photo.Entries[last].Hash])),
            _ => Entry.Make(AttachmentPayloads.Piece(own), [photo.Entries[last].Hash]),
        };
        return [.. photo.Entries.Skip(1).Take(last), forged];
    }
}

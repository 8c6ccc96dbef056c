using Hhs.Model.Hashing;
using Hhs.Protocols;

namespace Hhs.Simulation.Tests.Peers.Roles;

/// <summary>Base of the roles that go for attachments. They know each photo, and ask for the topic of one after another.</summary>
internal abstract class PhotoRole(PeerWorld world, string name, int seed, Team team) : HostilePeer(world, name, seed, team)
{
    private List<Photo> Photos => Team.Album!.Photos;

    protected override IEnumerable<ContentHash> Objects => Team.Album!.Objects;

    protected sealed override void Speak(Line line)
    {
        if (PhotoOf(line) is { } photo) Speak(line, photo);
        else if (line.Object == Team.Album!.Open && Photos.Count > 0) line.Call.Send(new MuxFrame.Interest(Photos[Random.Next(Photos.Count)].Id.ToString()));
    }

    protected sealed override void Heard(Line line, ReadOnlyMemory<byte> message)
    {
        if (PhotoOf(line) is { } photo && SyncMessage.TryDecode(message.Span, out var said, out _)) Heard(line, photo, said);
    }

    /// <summary>Its turn on the topic of a photo.</summary>
    protected abstract void Speak(Line line, Photo photo);

    /// <summary>A message has come on the topic of a photo.</summary>
    protected virtual void Heard(Line line, Photo photo, SyncMessage said)
    {
    }

    private Photo? PhotoOf(Line line) => Photos.Find(photo => photo.Id == line.Object);
}

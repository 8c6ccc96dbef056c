using Hhs.Peer.Sessions;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Loop;

/// <summary>Passes the events of a peer's objects, sessions and store to its <see cref="AttachmentManager"/>.</summary>
internal sealed class LoopAttachments(Connections connections, AttachmentManager manager) : ConnectionFeature
{
    private readonly OpenObjects _objects = connections.Objects;

    /// <summary>Subscribes to the events, and starts the manager.</summary>
    public void Start()
    {
        _objects.MayReferenceAttachments += manager.OnObjectChanged;
        _objects.Refused += _ => manager.OnWriteRefused();
        _objects.PiecesRefused += manager.OnWriteRefused;
        if (_objects.Journal is FileJournal file) file.AttachmentTruncated += id => _objects.Loop.Post(() => OnTruncated(id));
        manager.Start();
    }

    /// <summary>Fetches an attachment's last pieces again, after the journal has discarded them because of damage.</summary>
    public void OnTruncated(ContentHash id)
    {
        _objects.OnAttachmentTruncated(id);
        foreach (var session in connections.Sessions.ToArray()) if (session.HasJoined(id.ToString())) session.Reopen(id.ToString());
        manager.OnPiecesLost();
    }

    public override void OnEffect(SessionDriver session, SessionEffect effect)
    {
        if (effect is SessionEffect.AttachmentRequested(var id)) manager.OnPeerRequested(session.Remote!.KeyId, id);
    }
}

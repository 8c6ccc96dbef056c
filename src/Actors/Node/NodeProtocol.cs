using System.Runtime.Serialization;
using Akka.Actor;
using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Actors.Objects;
using Hhs.Actors.Tracker;
using Hhs.Replicas;

namespace Hhs.Actors.Node;

/// <summary>Messages to and from the node's actor. It also accepts <see cref="ObjectsProtocol"/> and the public part of <see cref="MeshProtocol"/>.</summary>
public static class NodeProtocol
{
    /// <summary>
    /// Asks which configured blind relays (servers that forward encrypted connections to this node) do not work at the moment.
    /// The reply is an array of <see cref="BlindRelayStatus"/>.
    /// </summary>
    internal sealed record GetBlindRelayErrors;

    /// <summary>Waits for the node to start. The reply is <see cref="Ready"/> when the node listens, or a <see cref="Status.Failure"/>.</summary>
    public sealed record GetReady
    {
        /// <summary>The only instance.</summary>
        public static readonly GetReady Instance = new();
    }

    /// <summary>
    /// Asks for the seed (the string that makes an object's id unique) with which to create the object of the given name. The reply is <see cref="Seed"/>.
    /// </summary>
    internal sealed record GetSeed(string Name);

    /// <summary>
    /// The seed (the string that makes an object's id unique) for creating an object of a given name.
    /// All nodes with the same identity key derive the same seed, and nobody can guess it without that key.
    /// </summary>
    internal sealed record Seed(string Text);

    /// <summary>Asks the node to sign a snapshot of an object's state. The reply is a <see cref="SignedSnapshot"/>.</summary>
    internal sealed record SignSnapshot(StateHead Head);

    /// <summary>Asks whether the node is ready for requests. The reply is <see cref="Readiness"/>.</summary>
    internal sealed record GetReadiness
    {
        public static readonly GetReadiness Instance = new();
    }

    /// <summary>The reason why the node should not get requests at the moment, or null if it is ready.</summary>
    internal sealed record Readiness(string? WhyNot);

    /// <summary>Adds a tracker. The node announces its objects to the tracker, and asks it for peers.</summary>
    public sealed record AddTracker(TrackerAddress Address);

    /// <summary>Reply to <see cref="GetReady"/>: the node is running.</summary>
    /// <param name="KeyId">The id of the node's key, by which peers verify the node.</param>
    /// <param name="PublicKey">The node's public key, which others need to give it permissions.</param>
    /// <param name="Listening">The addresses on which the node accepts connections, with the ports that were actually bound.</param>
    /// <param name="Journal">The node's store.</param>
    [Serializable]
    public sealed record Ready(KeyId KeyId, PublicKey PublicKey, IReadOnlyList<Uri> Listening, IJournal Journal) : ISerializable
    {
        // The store, the key and the node's other parts never go to another process.
        private readonly ProcessLocal<IJournal> _journal = ProcessLocal<IJournal>.Of(Journal);
        private readonly ProcessLocal<SecretKey> _identity = new();
        private readonly ProcessLocal<AttachmentPeerEvents> _joins = new();
        private readonly ProcessLocal<RestoreWatch> _restores = new();
        private readonly ProcessLocal<AttachmentNews> _attachmentEventSink = ProcessLocal<AttachmentNews>.Of(new());

        private Ready(SerializationInfo info, StreamingContext context) : this(default, null!, [], null!)
        {
            PublicKey = (PublicKey)info.GetValue(nameof(PublicKey), typeof(PublicKey))!;
            (KeyId, Listening) = (PublicKey.KeyId, TextTuple.Read(info).Select(address => new Uri(address!)).ToArray());
        }

        /// <summary>The node's store. Use it only to read, and to store settings. It is null in a serializer's copy, as on another node.</summary>
        public IJournal Journal { get => _journal.Target!; init => _journal = ProcessLocal<IJournal>.Of(value); }

        /// <summary>The node's signing key, for handles in the same process.</summary>
        internal SecretKey Identity { get => _identity.Target!; init => _identity = ProcessLocal<SecretKey>.Of(value); }

        internal RestoreWatch Restores { get => _restores.Target!; init => _restores = ProcessLocal<RestoreWatch>.Of(value); }

        /// <summary>The addresses through which peers can reach the node at blind relays (servers that only forward encrypted connections).</summary>
        internal IReadOnlyList<PeerAddress> BlindRelayAddresses { get; init; } = [];

        /// <summary>Raises an event when a peer connects or starts to sync an object, because that peer may have attachments that this node lacks.</summary>
        internal AttachmentPeerEvents Joins { get => _joins.Target!; init => _joins = ProcessLocal<AttachmentPeerEvents>.Of(value); }

        /// <summary>Forwards attachment events from the node's actors to the attachment manager.</summary>
        internal AttachmentNews AttachmentEventSink
        {
            get => _attachmentEventSink.Target!;
            init => _attachmentEventSink = ProcessLocal<AttachmentNews>.Of(value);
        }

        void ISerializable.GetObjectData(SerializationInfo info, StreamingContext context)
        {
            info.AddValue(nameof(PublicKey), PublicKey);
            TextTuple.Write(info, Listening.Select(address => address.OriginalString));
        }
    }
}

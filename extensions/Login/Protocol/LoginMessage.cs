using System.Diagnostics.CodeAnalysis;
using System.Text;
using Hhs.Actors.Collections;
using Hhs.Protocols;

namespace Hhs.Login;

/// <summary>A control message between a device and an app's login server. It shares the WebSocket with the frames of the sync session.</summary>
/// <remarks>Format: the byte <see cref="Mark"/>, then a JSON array of strings. Source: docs/protocol/login.md.</remarks>
internal abstract record LoginMessage
{
    /// <summary>
    /// The server's first message. <paramref name="User"/> is a hash of the user's id, and <paramref name="Server"/> is the server's key id.
    /// </summary>
    public sealed record Welcome(string User, KeyId Server) : LoginMessage
    {
        /// <summary>The server's protocol version. Equality ignores it, because a store keeps its owner when the server is updated.</summary>
        public int Version { get; init; } = FirstVersion;

        /// <summary>The families for which the server sends <see cref="Keep"/>. Equality ignores them too.</summary>
        public IReadOnlyList<string> KeptFamilies { get; init; } = [];

        /// <summary><see cref="User"/> without the suffix that a staging server adds.</summary>
        public string PlainUser => User.Split(StagingSeparator)[0];

        /// <summary>Starts the suffix of a staging server. A store keeps its first user, so devices tell such a server from others.</summary>
        public const char StagingSeparator = '~';

        public bool Equals(Welcome? other) => other is not null && User == other.User && Server == other.Server;

        public override int GetHashCode() => HashCode.Combine(User, Server);
    }

    /// <summary>The device's protocol version, in response to the welcome. It precedes all other login messages of the device.</summary>
    public sealed record Hello(int Version) : LoginMessage
    {
        /// <summary>True if the device asks for <see cref="Schema"/> messages, as a page does.</summary>
        public bool WantsSchemas { get; init; }

        /// <summary>The host, port and path that the device has dialled. The server cannot verify it.</summary>
        public string Address { get; init; } = "";

        /// <summary>The length to which an address is cut. Two addresses fit into the reason of a <see cref="Trouble"/>.</summary>
        public const int AddressUnitsMax = 128;
    }

    /// <summary>Describes the class of a map's items. It precedes the first <see cref="Opened"/> that gives access to such a map.</summary>
    /// <param name="Name">The name of the map, or of its family with a slash at the end.</param>
    /// <param name="Json">The description.</param>
    public sealed record Schema(string Name, string Json) : LoginMessage
    {
        /// <summary>True if a page may put separate adds into one entry, because no check of the map could notice the difference.</summary>
        public bool AllowsSharedEntries { get; init; }

        /// <summary>The maximum size of a description. With the longest name, a message fits its size limit even if every byte is escaped.</summary>
        public const int JsonBytesMax = 25_000;
    }

    /// <summary>
    /// The device requests a collection. It signs its writes to the collection with <paramref name="Writer"/>, or with its own key if that is null.
    /// </summary>
    public sealed record Open(string Name, PublicKey? Writer = null, string Proof = "") : LoginMessage
    {
        /// <summary>The device's copy, or null if it has none.</summary>
        public HeldCopy? Copy { get; init; }

        /// <summary>Returns the keys with which a device has written to its copy.</summary>
        public KeyId[] WritersOf(PublicKey device) => [.. Copy?.FormerWriters ?? [], (Writer ?? device).KeyId];

        public static Open By(string name, SecretKey writer, KeyId device) =>
            writer.KeyId == device ? new(name) : new(name, writer.PublicKey, Convert.ToHexString(writer.Sign(Claim(device))));

        public bool IsProvedFor(KeyId device) => Writer is null || Writer.TryVerify(Claim(device), Convert.FromHexString(Proof), out _);

        private static byte[] Claim(KeyId device) => Encoding.UTF8.GetBytes($"hhs-actors/writer of {device}");
    }

    /// <summary>A device's description of its copy of a collection. The server cannot verify it, and a false one harms only that device.</summary>
    /// <param name="Generation">The generation of the copy.</param>
    /// <param name="HasGrant">
    /// True if the copy contains a grant for the requested key. A restored server then waits for that grant, and does not write a new one.
    /// </param>
    /// <param name="FormerWriters">The device's earlier keys for the collection, oldest first. Only the last <see cref="FormerWritersMax"/> are sent.</param>
    public sealed record HeldCopy(long Generation, bool HasGrant, IReadOnlyList<KeyId> FormerWriters)
    {
        /// <summary>The number of the last former keys whose writes the device still means to repeat. The server confirms their permits again.</summary>
        public int ReplacedCount { get; init; }

        public const int FormerWritersMax = 32;
    }

    /// <summary>
    /// The server reports the device's current access to a collection.
    /// <c>Objects</c> has the ids of the objects that hold the collection's data and permissions. That list is empty if the device has no access.
    /// </summary>
    public sealed record Opened(string Name, Access Access, string Kind, IReadOnlyList<ContentHash> Objects) : LoginMessage
    {
        /// <summary>True if the device has no access, and its copy has a grant that this server has not revoked. Only a restore causes that.</summary>
        public bool IsGrantUnknown { get; init; }

        /// <summary>The grant that the device appends before its first write, or null. It needs write access, and the ids of two objects.</summary>
        public DeferredGrant? Grant { get; init; }
    }

    /// <summary>The number of entries in a collection's log, by which a device shows the progress of its download. It follows <see cref="Opened"/>.</summary>
    public sealed record Size(string Name, long EntryCount) : LoginMessage
    {
        /// <summary>The server sends no size for a shorter log, which arrives in a moment.</summary>
        public const int EntryCountMin = 64;
    }

    /// <summary>
    /// The server reports that the key which signs the device's writes to a collection has permanently lost its permission.
    /// The device must switch to a new key and request the collection again.
    /// </summary>
    public sealed record Retired(string Name, KeyId Writer) : LoginMessage
    {
        /// <summary>True if the user never lost the right to write, so that the device may repeat the key's unsaved writes with its new key.</summary>
        public bool MayReplay { get; init; }
    }

    /// <summary>The app's check would refuse an entry. The server holds the entry until the device sends <see cref="Recheck"/>.</summary>
    public sealed record Held(string Name, ContentHash Entry) : LoginMessage;

    /// <summary>The device's response to <see cref="Held"/>: the server runs the check again.</summary>
    /// <param name="Name">The collection.</param>
    /// <param name="InOrder">The entries that may be refused now, because the device's earlier writes to other collections are judged.</param>
    public sealed record Recheck(string Name, Position InOrder) : LoginMessage
    {
        /// <summary>The extent of the device's backlog, or null.</summary>
        public BacklogBounds? Bounds { get; init; }

        /// <summary>The maximum number of entries in one message.</summary>
        public const int EntriesMax = 1024;
    }

    /// <summary>The server has refused a write, and will never store its entry.</summary>
    /// <param name="Name">The collection.</param>
    /// <param name="Entry">The refused entry.</param>
    /// <param name="Key">The key of the refused item, or an empty string for the whole entry. A key that no item can have is sent as empty.</param>
    /// <param name="Reason">The text for the user. It is cut to <see cref="ReasonUnitsMax"/> when it is sent.</param>
    /// <param name="More">True if further refusals of the same round follow. The device replays its writes after the last one.</param>
    public sealed record Refused(string Name, ContentHash Entry, string Key, string Reason, bool More) : LoginMessage
    {
        /// <summary>The refusal's code, table and column in one text, or an empty text.</summary>
        public string Detail { get; init; } = "";
    }

    /// <summary>
    /// Proof that the server has accepted <paramref name="Heads"/> and all their ancestors. The device stores it, and sends it back before
    /// <see cref="Open"/>. A server that was restored from a backup then accepts those entries again without checking them.
    /// </summary>
    public sealed record Receipt(string Name, string Mac, Position Heads) : LoginMessage
    {
        /// <summary>The maximum number of heads in one receipt.</summary>
        public const int HeadsMax = 1024;

        /// <summary>The maximum number of receipts that a device may send before one <see cref="Open"/>.</summary>
        public const int CountMax = 16;
    }

    /// <summary>
    /// The server cannot decide the request for the named collection at present, so the device keeps the access that it had.
    /// An empty <paramref name="Name"/> means that the server refuses the device altogether.
    /// </summary>
    public sealed record Trouble(string Name, string Why) : LoginMessage
    {
        /// <summary>True if the server refuses the device because it has synced with a copy of the server.</summary>
        public bool IsOtherServer { get; init; }
    }

    /// <summary>The device has lost all access. The server sends this when a login is revoked, and the device sends it when the user signs out.</summary>
    public sealed record Ended : LoginMessage;

    /// <summary>
    /// The collection is in another generation than the device's copy. <see cref="Opened"/> follows. A device without a copy only notes the generation.
    /// </summary>
    /// <param name="Name">The collection.</param>
    /// <param name="Generation">The current generation.</param>
    /// <param name="Id">The object of that generation.</param>
    /// <param name="Heads">The device's last entries in its own generation that the new object includes.</param>
    public sealed record Moved(string Name, long Generation, ContentHash Id, Position Heads) : LoginMessage
    {
        /// <summary>
        /// The generation to which the heads belong, or null for a device without a copy.
        /// If the device has moved on meanwhile, it must request the collection again.
        /// </summary>
        public long? From { get; init; }

        /// <summary>The time of the <see cref="LastWrite"/> that has followed this message, or null. The device sets it.</summary>
        public long? LastWriteTime { get; init; }

        /// <summary>The <see cref="LastWrite.OtherBranch"/> of that message. The device sets it.</summary>
        public Position OtherBranch { get; init; } = Position.Empty;

        /// <summary>The record of the <see cref="GenerationRecord"/> message that has followed this one, or null. The device sets it.</summary>
        public string? Record { get; init; }
    }

    /// <summary>Follows <see cref="Moved"/>.</summary>
    /// <param name="Name">The collection.</param>
    /// <param name="Time">The latest time that the device's entries in the forgotten generations claim, in Unix milliseconds.</param>
    public sealed record LastWrite(string Name, long Time) : LoginMessage
    {
        /// <summary>If the server never had the device's generation, the device's last entries in an earlier one that the server has copied.</summary>
        public Position OtherBranch { get; init; } = Position.Empty;
    }

    /// <summary>The server's encrypted record of a generation. It follows <see cref="Moved"/>. A device that has none shows an empty text.</summary>
    public sealed record GenerationRecord(string Name, string Record) : LoginMessage;

    /// <summary>The server asks for the <see cref="GenerationRecord"/> of a copy whose generation it does not know.</summary>
    public sealed record ShowGeneration(string Name) : LoginMessage;

    /// <summary>The server lacks the device's mark. The device sends this message back when it has compared all its copies with the server.</summary>
    public sealed record Restored : LoginMessage;

    /// <summary>The server asks for the saved writes in a copy of the given generation that precede none of <paramref name="Heads"/>.</summary>
    public sealed record ListWrites(string Name, long Generation, Position Heads) : LoginMessage
    {
        public ListedAuthors Authors { get; init; }

        /// <summary>True if a device that lacks one of the heads must list nothing.</summary>
        public bool NeedsAllHeads { get; init; }

        /// <summary>The time in Unix milliseconds before which the device must list nothing, or 0.</summary>
        public long Since { get; init; }
    }

    /// <summary>A part of the device's list of the saved writes that a restored server has lost, the newest first.</summary>
    public sealed record LostWrites(string Name, IReadOnlyList<ListedWrite> Writes, LostWritesKind Kind) : LoginMessage
    {
        /// <summary>The maximum number of parts with writes in one list.</summary>
        public const int CountMax = 256;
    }

    /// <summary>The device must erase its copy of a collection, or of all collections if <paramref name="Name"/> is empty.</summary>
    /// <remarks>Unless the login has ended, the response for a device without a copy follows.</remarks>
    public sealed record Gone(string Name, string Why) : LoginMessage;

    /// <summary>
    /// The server's report for a former writer who has lost all access. It precedes <see cref="Gone"/>, <see cref="Opened"/> and <see cref="Ended"/>,
    /// and is repeated when files have arrived.
    /// </summary>
    /// <param name="Name">The collection.</param>
    /// <param name="Heads">The user's newest entries that count. Only the first <see cref="HeadsMax"/> are sent.</param>
    /// <param name="MissingFiles">The files of those writes that the server lacks, and fetches. Only the first <see cref="FilesMax"/> are sent.</param>
    public sealed record Saved(string Name, IReadOnlyList<ContentHash> Heads, IReadOnlyList<ContentHash> MissingFiles) : LoginMessage
    {
        public const int HeadsMax = 100, FilesMax = 1000;
    }

    /// <summary>The device has dropped its copy of a collection. There is no response.</summary>
    public sealed record Close(string Name) : LoginMessage;

    /// <summary>The whole names of a family's collections that the device should hold. If <paramref name="More"/> is true, the list continues.</summary>
    public sealed record Keep(string Family, IReadOnlyList<string> Names, bool More) : LoginMessage
    {
        /// <summary>Splits a list into messages that fit the size limit. An empty list takes one message.</summary>
        public static IEnumerable<Keep> Split(string family, IReadOnlyCollection<string> names) =>
            names.Chunk(NamesMax).DefaultIfEmpty([]).Select((part, index) => new Keep(family, part, More: (index + 1) * NamesMax < names.Count));

        private const int NamesMax = 128;
    }

    /// <summary>Says how far the server's store has come. Only the server can read it. A device shows its newest one after <see cref="Hello"/>.</summary>
    public sealed record StoreMark(string Text) : LoginMessage
    {
        /// <summary>True if the mark names another address than the device's last one. The device stores it before it reads the next message.</summary>
        public bool HasNewAddress { get; init; }
    }

    /// <summary>The device's summary of the <see cref="Decisions"/> that it keeps. It follows <see cref="Hello"/>.</summary>
    /// <param name="Count">The number of records.</param>
    /// <param name="Digest">The digest that came with the last records, or empty.</param>
    /// <param name="IsNew">True if the device has never had a collection of the server. It then gets only the newest records.</param>
    public sealed record DecisionDigest(int Count, string Digest, bool IsNew) : LoginMessage;

    /// <summary>The server asks for all the device's <see cref="Decisions"/>, because it may have lost some.</summary>
    public sealed record DecisionRequest : LoginMessage;

    /// <summary>Records of the server's revocations and erasures. Only the server can read them. Source: docs/protocol/recovery.md#decisions.</summary>
    /// <param name="Start">The number of records that the device has already, or 0 if these replace them.</param>
    /// <param name="Records">The encrypted records.</param>
    /// <param name="Digest">The encrypted digest that the device shows on its next connection.</param>
    /// <param name="More">True if further records with the same start follow.</param>
    public sealed record Decisions(int Start, IReadOnlyList<string> Records, string Digest, bool More) : LoginMessage
    {
        /// <summary>Splits records into messages that fit the size limit. An empty list takes one message.</summary>
        public static IEnumerable<Decisions> Split(int start, IReadOnlyCollection<string> records, string digest) =>
            records.Chunk(PartMax).DefaultIfEmpty([]).Select((part, index) => new Decisions(start, part, digest, (index + 1) * PartMax < records.Count));

        /// <summary>The maximum number of records on a device, and the maximum length of a record or digest.</summary>
        public const int CountMax = 2048, UnitsMax = 128;

        private const int PartMax = 256;
    }

    /// <summary>Several messages in one WebSocket message. A batch contains no batch.</summary>
    public sealed record Batch(IReadOnlyList<LoginMessage> Messages) : LoginMessage
    {
        /// <summary>True if the parser has left out a message that it does not know.</summary>
        public bool HasUnknown { get; init; }

        /// <summary>Joins messages into as few batches as possible.</summary>
        public static IEnumerable<LoginMessage> Join(IEnumerable<LoginMessage> messages) =>
            messages.Chunk(CountMax).Select(part => part is [var only] ? only : new Batch(part));

        /// <summary>The maximum number of messages in a batch.</summary>
        public const int CountMax = 128;
    }

    public byte[] ToBytes() => LoginMessageCodec.Write(this);

    public static bool TryRead(ReadOnlySpan<byte> bytes, [NotNullWhen(true)] out LoginMessage? message) => LoginMessageCodec.TryRead(bytes, out message);

    /// <summary>The first byte of a WebSocket message, which distinguishes a login message, a frame of the sync session, and a batch.</summary>
    public const byte Mark = 1, FrameMark = 0, BatchMark = 2;

    /// <summary>The version of a welcome that names none, as the one in which a store keeps its owner.</summary>
    public const int FirstVersion = 1;

    /// <summary>The protocol version of this release. A server and a device each refuse a peer with a lower one.</summary>
    public const int CurrentVersion = 7;

    /// <summary>The maximum length of a reason. With the longest name and key, a message fits its size limit even if every character is escaped.</summary>
    public const int ReasonUnitsMax = 400;
}

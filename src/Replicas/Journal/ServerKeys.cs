namespace Hhs.Replicas;

/// <summary>The keys below <c>login/</c> and <c>recovery/</c> in the store of an app's server. Existing stores contain them, so they must not change.</summary>
/// <remarks>
/// Each summary gives the rest of the key, and after a colon the value. Spaces separate the fields of a value, and most times are in ticks.
/// USER is the hash of a user's id, DEVICE and KEY are key ids, NAME is a collection's name, and NAMEHASH is its hash.
/// </remarks>
internal static class ServerKeys
{
    // Users and their devices. LoginRecords reads and writes them.

    /// <summary>USER/DEVICE: the time of the login, the time of the last connection, and the claims in Base64.</summary>
    public const string Device = StoreKeys.Login + "device/";

    /// <summary>USER/DEVICE: the same for a removed device that still has replay permits.</summary>
    public const string RetiredDevice = StoreKeys.Login + "retired/";

    /// <summary>USER/DEVICE: the time of the last message, 1 if connected, and two hashes for each open collection.</summary>
    public const string Progress = StoreKeys.Login + "progress/";

    /// <summary>KEY: the user.</summary>
    public const string Owner = StoreKeys.Login + "owner/";

    /// <summary>USER: the time before which the user's logins are invalid.</summary>
    public const string Revoked = StoreKeys.Login + "revoked/";

    /// <summary>USER: the number of collections that the server has created for the user.</summary>
    public const string Created = StoreKeys.Login + "created/";

    /// <summary>USER: a day, and the bytes written on that day.</summary>
    public const string Written = StoreKeys.Login + "written/";

    /// <summary>USER: the start of a recovery, and the bytes sent since then beside the daily quota. See <c>QuotaRecords</c>.</summary>
    public const string ReturnedBytes = StoreKeys.Login + "returned-bytes/";

    /// <summary>USER/OBJECT: the bytes of memory that the user's merges take. See <c>QuotaRecords</c>.</summary>
    public const string MergeBytes = StoreKeys.Login + "merge-bytes/";

    // Rights. RecordsByName keeps their index, and RightsHistory their past.

    /// <summary>USER/NAME, a tab and DEVICE: the object and the writer, and optionally the former writer, the time of closing and the public key.</summary>
    public const string Right = StoreKeys.Login + "right/";

    /// <summary>USER/NAME, a tab and KEY: the device that may repeat the unsaved writes of that key.</summary>
    public const string ReplayPermit = StoreKeys.Login + "replay/";

    /// <summary>NAME, a tab, and the key of a right or a permit without <c>login/</c> and the name: empty.</summary>
    public const string ByName = StoreKeys.Login + "by-name/";

    /// <summary>1 if all rights and permits are in the index.</summary>
    public const string IndexedByName = StoreKeys.Login + "indexed-by-name";

    /// <summary>OBJECT/KEY/SIZE: a length of the log, and the objects that the writer could read until then.</summary>
    public const string Readable = StoreKeys.Login + "readable/";

    // Objects. LoginRecords deletes these records with their object, except the last one.

    /// <summary>OBJECT: the name.</summary>
    public const string Collection = StoreKeys.Login + "collection/";

    /// <summary>OBJECT/KEY: the id of the user who has written with that key.</summary>
    public const string Author = StoreKeys.Login + "author/";

    /// <summary>OBJECT: 1 if the list has its order.</summary>
    public const string Ordered = StoreKeys.Login + "ordered/";

    /// <summary>OBJECT/FILE: empty. The server has approved a copy of the file's reference.</summary>
    public const string CopiedFile = StoreKeys.Login + "copied/";

    /// <summary>OBJECT/FILE: the user who may still upload the file.</summary>
    public const string MissingFile = StoreKeys.Login + "missing/";

    /// <summary>OBJECT, and one of <c>CheckKeys</c>.</summary>
    public const string Check = StoreKeys.Login + "check/";

    /// <summary>OBJECT: 1 if the object takes no more writes.</summary>
    public const string Frozen = StoreKeys.Login + "frozen/";

    // Generations. GenerationStore and FormerGenerations read and write them.

    /// <summary>NAMEHASH: the present generation, with a pending step.</summary>
    public const string Generation = StoreKeys.Login + "name-generation/";

    /// <summary>NAMEHASH, a forgotten generation and a writer: that writer's last entries.</summary>
    public const string LastEntries = StoreKeys.Login + "last-entries/";

    /// <summary>NAMEHASH, a forgotten generation and a writer: the time of that writer's last entry.</summary>
    public const string LastTimes = StoreKeys.Login + "last-times/";

    /// <summary>NAMEHASH: one line for each nonce of the newest SQL edits in forgotten generations.</summary>
    public const string SqlNonces = StoreKeys.Login + "sql-nonces/";

    /// <summary>NAMEHASH/GENERATION: the number of landmarks, and their hashes.</summary>
    public const string Landmarks = StoreKeys.Login + "landmarks/";

    /// <summary>NAMEHASH/GENERATION: the record of a generation that a device is bringing back.</summary>
    public const string Returning = StoreKeys.Login + "returning/";

    /// <summary>NAMEHASH/GENERATION: the time in Unix milliseconds when a device began to bring that generation back.</summary>
    public const string ReturnTime = StoreKeys.Login + "return-time/";

    /// <summary>NAMEHASH: the generation below which a restore has lost the last entries, and a time after them.</summary>
    public const string GenerationGap = StoreKeys.Login + "generation-gap/";

    /// <summary>NAMEHASH: the generation below which no copy has lost writes.</summary>
    public const string Settled = StoreKeys.Login + "settled/";

    // Revocations and erasures. DecisionList and DecisionRecords read and write them.

    /// <summary>The list, the time of storing and the start of the subject: the decision's bytes.</summary>
    public const string Decision = StoreKeys.Login + "decision/";

    /// <summary>KIND/SUBJECT: the decision's time in Unix milliseconds, for the kinds that leave no other trace.</summary>
    public const string Decided = StoreKeys.Login + "decided/";

    /// <summary>NAMEHASH, a space and the generation: the bytes of a forgetting that a restored server must repeat.</summary>
    public const string DueForgetting = StoreKeys.Login + "due-forgetting/";

    // Copies of the server.

    /// <summary>The id of the key that has last started with this store. See <c>StoreOwner</c>.</summary>
    public const string StoreOwner = StoreKeys.Login + "store-owner";

    /// <summary>The value of <c>hhs.staging</c> at the last start that had one.</summary>
    public const string Staging = StoreKeys.Login + "staging";

    /// <summary>An address at which a device has synced: the first byte of its first USER, and the time. See <c>ServedAddresses</c>.</summary>
    public const string Address = StoreKeys.Recovery + "address/";

    /// <summary>The port on which devices of the same machine have last reached the server, and the start of the first run with that port.</summary>
    public const string LoopbackPort = StoreKeys.Recovery + "loopback-port";

    /// <summary>NAMEHASH, the generation and KIND, with spaces: the bytes of an erasure that waits for the operator. See <c>WaitingErasures</c>.</summary>
    public const string WaitingErasure = StoreKeys.Recovery + "waiting-erasure/";

    /// <summary>The same: 1 if the operator has discarded that erasure.</summary>
    public const string DiscardedErasure = StoreKeys.Recovery + "discarded-erasure/";

    // The recovery from a restore.

    /// <summary>The times of the start, of the newest covered proof and of the end, the status, and the cause. See <c>RecoveryState</c>.</summary>
    public const string RecoveryState = StoreKeys.Recovery + "state";

    /// <summary>The recovery's newest covered proof, the first wait of a checked write, and the resumption of the checks. All three are times.</summary>
    public const string WriteWait = StoreKeys.Recovery + "write-wait";

    /// <summary>The hash of a value of <c>hhs.restored</c>: 1 if the server has seen it.</summary>
    public const string RestoreLabel = StoreKeys.Recovery + "label/";

    /// <summary>The start of DEVICE: 1 if it has synced, 1 if it has left, and USER and DEVICE if they are known. See <c>AwaitedDevices</c>.</summary>
    public const string AwaitedDevice = StoreKeys.Recovery + "device/";

    /// <summary>The start of DEVICE: 1 if it has connected without a copy before the recovery knew of it. See <c>AwaitedDevices</c>.</summary>
    public const string EmptyDevice = StoreKeys.Recovery + "empty-device/";

    /// <summary>DEVICE: 1 until a device that has proved a restore has compared all its copies.</summary>
    public const string DeviceAhead = StoreKeys.Recovery + "ahead/";

    /// <summary>A line of marks: the time of its newest mark. See <c>MarkLines</c>.</summary>
    public const string MarkLine = StoreKeys.Recovery + "line/";

    /// <summary>The time of the newest mark of the deleted lines.</summary>
    public const string ForgottenLines = StoreKeys.Recovery + "forgotten-lines";

    /// <summary>USER, and a change of rights that waits for the end. See <c>PendingRecords</c> and <c>ViewerWrites</c>.</summary>
    public const string PendingRights = StoreKeys.Login + "pending/";

    /// <summary>NAMEHASH/GENERATION: the generation and the name. See <c>ReturnedPermissions</c>.</summary>
    public const string ReturnedGeneration = StoreKeys.Recovery + "returned/";

    /// <summary>1 or 0 for the need of a review, NAMEHASH, and the finding's hash: one line for each property. See <c>FindingStore</c>.</summary>
    public const string Finding = StoreKeys.Recovery + "finding/";

    /// <summary>1 or 0 for the need of a review: the number of those findings.</summary>
    public const string FindingCount = StoreKeys.Recovery + "count/";

    /// <summary>The hash of a user's id: the number of findings that the user's devices have listed.</summary>
    public const string FindingShare = StoreKeys.Recovery + "share/";
}

namespace Hhs.Replicas;

/// <summary>The keys below <c>login/</c> and <c>recovery/</c> in the store of a device. Existing stores contain them, so they must not change.</summary>
/// <remarks>Each summary gives the rest of the key and the value, like those of <see cref="ServerKeys"/>, and the class that has the format.</remarks>
internal static class LoginDeviceKeys
{
    // The login.

    /// <summary>The server's welcome, which names the server and the user. See <c>ServerLink</c>.</summary>
    public const string Server = StoreKeys.Login + "server";

    /// <summary>The server's last answer about the logged-in user. See <c>LoginGuard</c>.</summary>
    public const string LastUser = StoreKeys.Login + "last-user";

    /// <summary>An empty value, which a tab writes and removes to learn whether it still has the store. See <c>TabLifetime</c>.</summary>
    public const string Probe = StoreKeys.Login + "probe";

    /// <summary>A family: the names that the device should keep. See <c>KeptFamily</c>.</summary>
    public const string Kept = StoreKeys.Login + "kept/";

    /// <summary>NAME: the description of the item class, as JSON. See <c>StoredSchemas</c>.</summary>
    public const string Schema = StoreKeys.Login + "schema/";

    /// <summary>NAME: one byte, which is 1 if the server allows shared entries. See <c>StoredSchemas</c>.</summary>
    public const string SharedEntries = StoreKeys.Login + "shared-entries/";

    // Copies.

    /// <summary>NAME: the copy's object, kind, access and saved heads. See <c>StoredCollection</c>.</summary>
    public const string Name = StoreKeys.Login + "name/";

    /// <summary>NAME: the replaced keys, the generation, whether the copy is gone, and an incoming object. See <c>StoredCollection</c>.</summary>
    public const string Copy = StoreKeys.Login + "copy/";

    /// <summary>NAME: 1 if the server has forgotten the copy's grant. See <c>StoredCollection</c>.</summary>
    public const string ForgottenGrant = StoreKeys.Login + "forgotten-grant/";

    /// <summary>NAME: 1 while the copy awaits the report on its writes. See <c>StoredCollection</c>.</summary>
    public const string AwaitedReport = StoreKeys.Login + "awaited-report/";

    /// <summary>OBJECT: the three signatures of a deferred grant. See <c>DeferredGrants</c>.</summary>
    public const string Grant = StoreKeys.Login + "grant/";

    /// <summary>OBJECT: the digest of its successor. See <c>ObjectRedirects</c>.</summary>
    public const string Redirect = StoreKeys.Login + "redirect/";

    /// <summary>A note's id: a deleted object and its files. See <c>Scrubber</c>.</summary>
    public const string Erase = StoreKeys.Login + "erase/";

    /// <summary>Empty. The store awaits a scrub. See <c>Scrubber</c>.</summary>
    public const string ScrubLater = StoreKeys.Login + "scrub-later";

    // Rejected writes.

    /// <summary>OBJECT and a number: refused writes. See <c>RefusedWrites</c>.</summary>
    public const string Refused = StoreKeys.Login + "refused/";

    /// <summary>OBJECT/ENTRY: the entries that were repeated with a new key. See <c>RefusedWrites</c>.</summary>
    public const string Repeated = StoreKeys.Login + "repeated/";

    /// <summary>OBJECT and a number: a round of refusals. See <c>PendingRefusals</c>.</summary>
    public const string PendingRefusals = StoreKeys.Login + "pending-refusals/";

    /// <summary>OBJECT: earlier heads of the log. See <c>VoidedWrites</c>.</summary>
    public const string Checkpoints = StoreKeys.Login + "checkpoints/";

    /// <summary>OBJECT and an undo: the writes that it has taken back. See <c>UndoRecords</c>.</summary>
    public const string Undone = StoreKeys.Login + "undone/";

    /// <summary>OBJECT: the marks of the last edits in a text's earlier generations. See <c>OwnEditMarks</c>.</summary>
    public const string EditMarks = StoreKeys.Login + "edit-marks/";

    /// <summary>FILE: the object in which a refused write has referred to it. See <c>RefusedReferences</c>.</summary>
    public const string RefusedFile = StoreKeys.Login + "refused-file/";

    /// <summary>The files of saved writes that the server lacks. See <c>RefusedReferences</c>.</summary>
    public const string MissingFiles = StoreKeys.Login + "missing-files/";

    // Proofs for a restored server.

    /// <summary>The message with the server's newest mark. See <c>StoredMark</c>.</summary>
    public const string Mark = StoreKeys.Recovery + "mark";

    /// <summary>NAME: the messages with the receipts. See <c>StoredReceipts</c>.</summary>
    public const string Receipts = StoreKeys.Login + "receipts/";

    /// <summary>OBJECT: the encrypted record of its generation. See <c>StoredGeneration</c>.</summary>
    public const string GenerationRecord = StoreKeys.Login + "generation-record/";

    /// <summary>The number of records of decisions, and their encrypted digest. See <c>StoredDecisions</c>.</summary>
    public const string DecisionDigest = StoreKeys.Login + "decision-digest";

    /// <summary>A block's number: encrypted records of decisions. See <c>StoredDecisions</c>.</summary>
    public const string DecisionRecords = StoreKeys.Login + "decision-records/";
}

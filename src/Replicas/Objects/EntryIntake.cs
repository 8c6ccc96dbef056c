namespace Hhs.Replicas;

/// <summary>
/// Verifies signatures outside the object's thread, and returns the valid ones.
/// Each <c>SignatureClaim</c> is a signed payload with the public key to check it against.
/// </summary>
internal delegate Task<IReadOnlyList<SignatureClaim>> VerifySignatures(IReadOnlyList<SignatureClaim> claims);

/// <summary>Queue of received entries that await validation. It keeps their order, and validates entries that arrived together as one batch.</summary>
/// <remarks>
/// During a long sync, many small runs of entries arrive in quick succession. The queue combines them into batches.
/// It has the signatures of one batch verified on other threads, or by the browser, while the object validates the previous batch.
/// This is only an optimization: the object still makes every decision, and verifies any signature that was not verified ahead.
/// A single change is validated without this step.
/// The signatures of entries from the device's own server are not verified, if that server administers the object.
/// The queue is bounded, because the sync state machine hands over at most <see cref="Protocols.Sync.SyncSettings.PendingEntriesMax"/>
/// unvalidated entries.
/// </remarks>
/// <param name="target">Returns the object, or null while its create entry is missing.</param>
/// <param name="post">Schedules a call of <see cref="ProcessNext"/> on the object's thread, after the work already queued there. Must be thread-safe.</param>
/// <param name="verify">Verifies signatures ahead. With null, all signatures are verified during validation.</param>
/// <param name="signaturesMin">The smallest number of signatures that is worth verifying ahead.</param>
internal sealed class EntryIntake(Func<ReplicatedObject?> target, Action post, VerifySignatures? verify, int signaturesMin)
{
    private readonly Queue<Offer> _waiting = [];
    private readonly Queue<Batch> _verifying = [];
    private int _waitingEntries;
    private bool _isPosted;

    private readonly record struct Offer(IReadOnlyList<Entry> Entries, Action Judge, Action? Fail, KeyId? TrustedSender);

    private sealed class Batch
    {
        // The batch's signatures that were found valid. Null while the verification is still running.
        public volatile IReadOnlyList<SignatureClaim>? ValidClaims;

        public Queue<Offer> Offers { get; } = [];
    }

    /// <summary>The approximate maximum number of entries in a batch. Requests to the object wait for a batch, so this limits their delay.</summary>
    public int BatchEntriesMax { get; init; } = DefaultBatchEntries;

    /// <summary>True if no entry awaits validation.</summary>
    public bool IsEmpty => _waiting.Count + _verifying.Count == 0;

    /// <summary>True if more entries wait than the next batch takes.</summary>
    public bool HasBacklog => _waitingEntries > BatchEntriesMax;

    /// <summary>True while validation is paused because the store cannot take more entries. Received entries then stay in the queue.</summary>
    public bool IsPaused { get; private set; }

    /// <summary>Queues entries for validation.</summary>
    /// <param name="entries">The entries, in topological order.</param>
    /// <param name="judge">Validates the entries. It is called from <see cref="ProcessNext"/>.</param>
    /// <param name="fail">Called if the validation throws, or if the queue ends before it.</param>
    /// <param name="trustedSender">The authenticated key of the sender, if it is the device's own server. Null verifies all signatures.</param>
    public void Add(IReadOnlyList<Entry> entries, Action judge, Action? fail = null, KeyId? trustedSender = null)
    {
        _waiting.Enqueue(new(entries, judge, fail, trustedSender));
        _waitingEntries += entries.Count;
        ScheduleNext();
    }

    public void Pause() => IsPaused = true;

    public void Resume()
    {
        IsPaused = false;
        if (!IsEmpty) ScheduleNext();
    }

    /// <summary>Validates the next batch if its signatures have been verified, and starts verifying a further batch.</summary>
    public void ProcessNext()
    {
        _isPosted = false;
        if (IsPaused) return;
        // Start the next verification first, so that other threads work while this thread validates.
        bool shouldVerifyAhead = _verifying.Count < VerifyingMax && _waiting.Count >= VerifyAheadOffersMin;
        if (_waiting.Count > 0 && (_verifying.Count == 0 || shouldVerifyAhead)) StartVerifying();
        if (!_verifying.TryPeek(out var next) || next.ValidClaims is not { } validClaims) return;
        var proven = validClaims.Count > 0 ? target()!.Scope.VerifiedSignatures : null;
        proven?.Set(validClaims);
        try
        {
            while (next.Offers.TryDequeue(out var offer)) Judge(offer);
            // Remove the batch only after all its entries are validated.
            // If validation throws, the rest of the batch must stay queued, for the next ProcessNext or for End.
            _verifying.TryDequeue(out _);
        }
        finally
        {
            proven?.Set([]);
            if (_waiting.Count > 0 || (_verifying.TryPeek(out next) && next.ValidClaims is not null)) ScheduleNext();
        }
    }

    /// <summary>Empties the queue, and calls the failure callback of each run of entries that was still waiting.</summary>
    public void End()
    {
        foreach (var offer in _verifying.SelectMany(batch => batch.Offers).Concat(_waiting)) offer.Fail?.Invoke();
        _verifying.Clear();
        _waiting.Clear();
        _waitingEntries = 0;
    }

    /// <summary>Verifies signatures in parallel on the thread pool, and returns the valid ones.</summary>
    public static async Task<IReadOnlyList<SignatureClaim>> VerifyInParallelAsync(IReadOnlyList<SignatureClaim> claims)
    {
        var batches = claims.Chunk(TaskSignaturesMax).Select(batch => Task.Run(() => SignatureClaim.Verify(batch)));
        return [.. (await Task.WhenAll(batches).ConfigureAwait(false)).SelectMany(validClaims => validClaims)];
    }

    private void ScheduleNext()
    {
        if (_isPosted || IsPaused) return;
        _isPosted = true;
        post();
    }

    // A server can grant any key in the objects that it administers, so it could sign any entry there anyway. That is not true of other objects.
    private bool IsTrusted(Offer offer) => offer.TrustedSender is { } server && target()?.IsAdministeredBy(server) == true;

    private void Judge(Offer offer)
    {
        var signatures = IsTrusted(offer) ? target()!.Scope.VerifiedSignatures : null;
        signatures?.IsSenderTrusted = true;
        try
        {
            offer.Judge();
        }
        catch
        {
            offer.Fail?.Invoke();
            throw;
        }
        finally
        {
            signatures?.IsSenderTrusted = false;
        }
    }

    private void StartVerifying()
    {
        var batch = new Batch();
        var entries = new List<Entry>();
        int count = 0;
        while (count < BatchEntriesMax && _waiting.TryDequeue(out var offer))
        {
            batch.Offers.Enqueue(offer);
            count += offer.Entries.Count;
            if (!IsTrusted(offer)) entries.AddRange(offer.Entries);
        }
        _waitingEntries -= count;
        _verifying.Enqueue(batch);
        List<SignatureClaim> claims = verify is not null && entries.Count >= signaturesMin && target() is { } replicated ? ClaimsOf(replicated, entries) : [];
        if (claims.Count >= signaturesMin) _ = VerifyAsync(batch, claims);
        else batch.ValidClaims = [];
    }

    private async Task VerifyAsync(Batch batch, List<SignatureClaim> claims)
    {
        IReadOnlyList<SignatureClaim> validClaims = [];
        try
        {
            validClaims = await verify!(claims).ConfigureAwait(false);
        }
        catch (Exception)
        {
            // Ignore the failure. Verifying ahead is only an optimization, and validation checks every signature that was not verified here.
        }
        batch.ValidClaims = validClaims;
        post();
    }

    private static List<SignatureClaim> ClaimsOf(ReplicatedObject target, IReadOnlyList<Entry> entries)
    {
        var claims = new List<SignatureClaim>(entries.Count);
        foreach (var entry in entries)
        {
            try
            {
                if (entry.Payload is Literal.Map payload && target.SignatureOf(payload, entry.Header.PrevEntryHashes) is { } claim) claims.Add(claim);
            }
            catch (Exception)
            {
                // Skip this entry. Its validation will hit the same error later, and report it to the sender.
                // Throwing here would leave the batch unfinished, which blocks the queue forever.
            }
        }
        return claims;
    }

    public const int DefaultBatchEntries = 512;
    private const int VerifyingMax = 2;
    private const int VerifyAheadOffersMin = 64;
    private const int TaskSignaturesMax = 128;   // Signatures per task. A longer task would keep other work from its thread.
}

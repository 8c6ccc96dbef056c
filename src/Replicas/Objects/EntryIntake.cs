using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Authority;

namespace Hhs.Actors.Objects;

/// <summary>Verifies signatures somewhere else, and answers with the claims that are true.</summary>
internal delegate Task<IReadOnlyList<SignatureClaim>> VerifySignatures(IReadOnlyList<SignatureClaim> claims);

/// <summary>Queue of entries that came from elsewhere and are not judged yet: judged in their order, what has come together at one go.</summary>
/// <remarks>
/// In a long sync each offer is small, and the next are here already. They are gathered, and their signatures verified on other threads, or by
/// the browser, while the object judges those before. No verdict comes from there: whoever judges finds some checks made, and makes the others.
/// A single change is judged at once.
/// Bound: the sync machine offers no more than <see cref="Protocols.Sync.SyncSettings.PendingEntriesMax"/> entries that have no verdict.
/// </remarks>
/// <param name="target">The object; null as long as nothing of it is here.</param>
/// <param name="post">Has <see cref="Next"/> called where the object lives, behind what waits there. Safe from every thread.</param>
/// <param name="verify">Verifies signatures ahead; null to leave all to whoever judges.</param>
/// <param name="worthMin">So many signatures are worth it.</param>
internal sealed class EntryIntake(Func<ReplicatedObject?> target, Action post, VerifySignatures? verify, int worthMin)
{
    private readonly Queue<Offer> _waiting = [];
    private readonly Queue<Batch> _verifying = [];
    private bool _isPosted;

    private readonly record struct Offer(IReadOnlyList<Entry> Entries, Action Judge, Action? Fail);

    private sealed class Batch
    {
        public volatile IReadOnlyList<SignatureClaim>? Good;   // null while they are being verified

        public Queue<Offer> Offers { get; } = [];
    }

    /// <summary>Whether nothing waits.</summary>
    public bool IsEmpty => _waiting.Count + _verifying.Count == 0;

    /// <summary>Whether entries are only kept for now, since there is no room to store them.</summary>
    public bool IsPaused { get; private set; }

    /// <summary>Takes entries in.</summary>
    /// <param name="entries">The entries, in topological order.</param>
    /// <param name="judge">Judges them.</param>
    /// <param name="fail">Tells whoever waits for it that this will not happen.</param>
    public void Add(IReadOnlyList<Entry> entries, Action judge, Action? fail = null)
    {
        _waiting.Enqueue(new(entries, judge, fail));
        NextSoon();
    }

    public void Pause() => IsPaused = true;

    public void Resume()
    {
        IsPaused = false;
        if (!IsEmpty) NextSoon();
    }

    /// <summary>Judges the next that are ready.</summary>
    public void Next()
    {
        _isPosted = false;
        if (IsPaused) return;
        // First the next are given to the other threads, then this one is busy with judging.
        bool isWorthAhead = _verifying.Count < VerifyingMax && _waiting.Count >= WorthAhead;
        if (_waiting.Count > 0 && (_verifying.Count == 0 || isWorthAhead)) Verify();
        if (!_verifying.TryPeek(out var next) || next.Good is not { } good) return;
        var proven = good.Count > 0 ? target()!.Scope.Proven : null;
        proven?.Set(good);
        try
        {
            while (next.Offers.TryDequeue(out var offer)) Judge(offer);
            _verifying.TryDequeue(out _);   // not before: if one fails, the rest of the batch still waits for a verdict or for the end
        }
        finally
        {
            proven?.Set([]);
            if (_waiting.Count > 0 || (_verifying.TryPeek(out next) && next.Good is not null)) NextSoon();
        }
    }

    /// <summary>Nothing more is judged.</summary>
    public void End()
    {
        foreach (var offer in _verifying.SelectMany(batch => batch.Offers).Concat(_waiting)) offer.Fail?.Invoke();
        _verifying.Clear();
        _waiting.Clear();
    }

    /// <summary>Verifies on all cores.</summary>
    public static async Task<IReadOnlyList<SignatureClaim>> OnAllCoresAsync(IReadOnlyList<SignatureClaim> claims)
    {
        var batches = claims.Chunk(BatchMax).Select(batch => Task.Run(() => SignatureClaim.Verify(batch)));
        return [.. (await Task.WhenAll(batches).ConfigureAwait(false)).SelectMany(good => good)];
    }

    private void NextSoon()
    {
        if (_isPosted || IsPaused) return;
        _isPosted = true;
        post();
    }

    private static void Judge(Offer offer)
    {
        try
        {
            offer.Judge();
        }
        catch
        {
            offer.Fail?.Invoke();
            throw;
        }
    }

    private void Verify()
    {
        var batch = new Batch();
        var entries = new List<Entry>();
        while (entries.Count < TogetherMax && _waiting.TryDequeue(out var offer))
        {
            batch.Offers.Enqueue(offer);
            entries.AddRange(offer.Entries);
        }
        _verifying.Enqueue(batch);
        List<SignatureClaim> claims = verify is not null && entries.Count >= worthMin && target() is { } its ? ClaimsOf(its, entries) : [];
        if (claims.Count >= worthMin) _ = VerifyAsync(batch, claims);
        else batch.Good = [];
    }

    private async Task VerifyAsync(Batch batch, List<SignatureClaim> claims)
    {
        IReadOnlyList<SignatureClaim> good = [];
        try
        {
            good = await verify!(claims).ConfigureAwait(false);
        }
        catch (Exception)
        {
            // Whoever judges makes the checks.
        }
        batch.Good = good;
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
                // The judge comes upon the same failure, and tells the sender of this entry. Here it would hold up the queue for ever.
            }
        }
        return claims;
    }

    private const int TogetherMax = 512;   // who asks something of the object waits for so many verdicts at most
    private const int VerifyingMax = 2;
    private const int WorthAhead = 64;
    private const int BatchMax = 128;   // above it a batch gets little cheaper, and others wait longer for the thread
}

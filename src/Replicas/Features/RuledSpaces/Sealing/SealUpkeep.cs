using Hhs.Model.Dag;
using Hhs.Model.Types;
using Hhs.Model.Types.Ruled;
using Hhs.Model.Types.Sealed;
using Hhs.Model.Types.Space;
using Hhs.Protocols.Sync;

namespace Hhs.Actors.Objects;

/// <summary>Decides when the sealer of a space with rules seals by itself.</summary>
/// <remarks>
/// <para>
/// A seal comes a second after new entries, so that one seal covers a burst of writes. <see cref="ObjectMachine"/> stores
/// each seal before peers learn of it.
/// </para>
/// <para>
/// A store may have been restored from a backup, and a new seal would then contradict the lost ones. So the first seal after the device's start
/// waits until the space has synced with a peer. An entry of this device that comes from a peer proves such a loss, and starts that wait again.
/// </para>
/// <para>A new writer can get ahead of every unsealed entry, even from before her admission. So a seal also comes directly before an admission.</para>
/// </remarks>
/// <param name="local">The object.</param>
/// <param name="setup">The driver's settings.</param>
/// <param name="carryOut">Carries out each effect.</param>
internal sealed class SealUpkeep(LocalObject local, ObjectMachineSetup setup, Action<ObjectEffect> carryOut)
{
    private readonly SealerWarnings _warnings = new(local, setup, carryOut);
    private bool _isRuled, _isArmed, _isAwaitingProgress, _isHeldBack;
    private bool _isFirstToShare;   // True if the space had no other member before this load, so that there was nobody to sync with.
    private int _polls;
    private int _entriesAtLastSeal;

    /// <summary>The decrypted space with rules, if it is open or its seals may contradict each other. Otherwise null.</summary>
    public RuledSpace? Space
    {
        get
        {
            if (!_isRuled || SealOutline.Of(local.Members!) is { MayContradict: false }) return null;
            return RuledSpace.Of(local.Members!.Contents);
        }
    }

    /// <summary>True if a seal may be due, so that the object must stay loaded.</summary>
    public bool IsPending => _isArmed || _isHeldBack;

    /// <summary>Counts the seals among entries of the encrypted log. It decrypts only a few entries, so it can miss seals until the space is open.</summary>
    public int CountKnownSeals(IReadOnlyList<int> entries)
    {
        if (entries.Count == 0 || local.Members is not { TypeId: RuledSpaceType.Id } members) return 0;
        if (members.Outline is { } outline) return entries.Take(ContentsOutline.EntriesMax).Count(IsSealByOutline);
        if (members.BacklogFor(readsContents: true) > ContentsOutline.EntriesMax) return 0;
        var inner = members.Contents!.Scope.Log;
        return entries.Count(IsSeal);

        bool IsSealByOutline(int entry) => SpacePayloads.Seal.Equals(outline.ContentOf(entry)?["do"]);

        bool IsSeal(int entry) => inner.TryIndex(local.Replica.Log.HashOf(entry), out int number) && inner.TagsOf(number).Contains(ReplicatedSpace.SealTag);
    }

    /// <summary>Arms the timer, if the object is a space with rules. Call it on a member's device, after loading and after each commit.</summary>
    public void Schedule()
    {
        _isRuled = local.Members?.TypeId == RuledSpaceType.Id;
        if (!_isRuled) return;
        local.Deliveries.Start();
        if (HasSynced) MarkSynced();
        else AwaitProgress();
        if (_isArmed) return;
        _isArmed = true;
        carryOut(new ObjectEffect.ArmTimer(ObjectTimer.Seal, Delay));
    }

    /// <summary>Checks the entries that a peer has sent, which begin at the given log index.</summary>
    public void OnReceived(int first)
    {
        if (!setup.SyncedSpaces.ContainsKey(local.Replica.Id) && _polls == 0 && !_isFirstToShare) return;
        var members = local.Members!;
        var authors = Enumerable.Range(first, local.Replica.Log.Count - first).Select(members.Sealed.AuthorOf);
        if (!authors.Intersect(members.Keys.Select(key => key.Id)).Any()) return;
        setup.SyncedSpaces.TryRemove(local.Replica.Id, out _);
        (_polls, _isFirstToShare) = (0, false);
    }

    /// <summary>Handles the response to <see cref="ObjectEffect.ReportProgress"/>.</summary>
    public void OnProgress(SyncProgress progress)
    {
        if (!_isAwaitingProgress) return;
        // The wait is bounded, because busy or hostile peers could keep the sync from ever ending.
        if (!progress.IsSynced && ++_polls < PollsMax)
        {
            carryOut(new ObjectEffect.ArmTimer(ObjectTimer.SyncPoll, PollInterval));
            return;
        }
        (_isAwaitingProgress, _polls) = (false, 0);
        MarkSynced();
        Schedule();
    }

    /// <summary>Seals if the timer is armed and a seal is due.</summary>
    /// <param name="mayWrite">False if the object takes no entries.</param>
    /// <param name="admit">See <see cref="ObjectMachine.Admit"/>.</param>
    public void Run(bool mayWrite, Func<Entry, Judgement>? admit)
    {
        if (!_isArmed) return;
        _warnings.Check();
        bool isDue = mayWrite && local.Replica.Log.Count > _entriesAtLastSeal && SealWriter.IfNeeded(local) is { IsDue: true };
        (_isArmed, _isHeldBack) = (false, isDue && !HasSynced);
        if (isDue && !_isHeldBack) Seal(admit);
    }

    /// <summary>Seals if a command invites, adds or promotes somebody, and a seal is due.</summary>
    /// <param name="commands">The commands that are written next.</param>
    /// <param name="admit">See <see cref="ObjectMachine.Admit"/>.</param>
    public void BeforeWrite(IReadOnlyList<IObjectCommand> commands, Func<Entry, Judgement>? admit)
    {
        if (local.Replica.Object is not SealedObject obj || !commands.Any(IsAdmission)) return;
        if (local.Members?.TypeId != RuledSpaceType.Id) return;
        _isFirstToShare |= !WasShared(obj);
        if (SealWriter.IfNeeded(local) is not { IsDue: true }) return;
        if (HasSynced || _isFirstToShare) Seal(admit);
        else carryOut(new ObjectEffect.Warn("a new writer can get ahead of the changes that are not final yet. Sync first, so that this device seals them"));
    }

    private static bool IsAdmission(IObjectCommand command) => command switch
    {
        MemberMessages.LetIn or MemberMessages.LetInKnown => true,
        MemberMessages.Decide decide => decide.All.Items.ToArray().Any(one => Change.Read(one, isVerified: true) is Change.GrantRight or Change.OpenLink),
        _ => false,
    };

    private static bool WasShared(SealedObject obj) =>
        obj.Scope.TagsWithKey(SealedTags.Link).Any() || obj.Scope.TagsWithKey(SealedTags.CardPerson).DistinctBy(tag => tag.Value).Skip(1).Any();

    private void Seal(Func<Entry, Judgement>? admit)
    {
        var result = local.Write([new SpaceMessages.Write(SpacePayloads.Seal)], setup.Identity, admit);
        _entriesAtLastSeal = local.Replica.Log.Count;
        if (result.Admitted.Count > 0) carryOut(new ObjectEffect.Wrote(result.Admitted, By: null));
        if (result.Refused is { } refused) carryOut(new ObjectEffect.Warn($"this device could not seal: {refused.Why.Detail}"));
    }

    // The mark is an entry, so that it is void for a copy that was deleted and fetched again, or has lost entries.
    private bool HasSynced => setup.SyncedSpaces.TryGetValue(local.Replica.Id, out var latest) && local.Replica.Log.Contains(latest);

    private void MarkSynced() => setup.SyncedSpaces[local.Replica.Id] = local.Replica.Log.HashOf(local.Durable.Count - 1);

    private void AwaitProgress()
    {
        if (_isAwaitingProgress) return;
        _isAwaitingProgress = true;
        carryOut(ObjectEffect.ReportProgress.Instance);
    }

    /// <summary>The number of reports of an unfinished sync after which the sealer stops waiting. They take a minute.</summary>
    public const int PollsMax = 600;

    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(1), PollInterval = TimeSpan.FromMilliseconds(100);
}

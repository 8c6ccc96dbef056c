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
/// <para><see cref="SealerSync"/> holds seals back after a start and after an appointment.</para>
/// <para>A new writer can get ahead of every unsealed entry, even from before her admission. So a seal also comes directly before an admission.</para>
/// </remarks>
/// <param name="local">The object.</param>
/// <param name="setup">The driver's settings.</param>
/// <param name="carryOut">Carries out each effect.</param>
internal sealed class SealUpkeep(LocalObject local, ObjectMachineSetup setup, Action<ObjectEffect> carryOut)
{
    private readonly SealerWarnings _warnings = new(local, setup, carryOut);
    private readonly SealerSync _sync = new(local, setup, carryOut);
    private bool _isRuled, _isArmed, _isHeldBack;
    private bool _isFirstToShare;   // True if the space had no other member before this load, so that there was nobody to sync with.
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
        _sync.Update();
        if (!_isArmed) Arm();
    }

    /// <summary>Checks the entries that a peer has sent, which begin at the given log index.</summary>
    public void OnReceived(int first)
    {
        if (!MayBeRuled) return;
        var members = local.Members!;
        var authors = EntriesFrom(first).Select(members.Outer.AuthorOf);
        if (authors.Intersect(members.Keys.Select(key => key.Id)).Any()) RestartSync();
        _sync.OnEntries(EntriesFrom(first));
    }

    /// <summary>Checks the entries of an import or a local appointment, which begin at the given log index.</summary>
    public void OnAdded(int first)
    {
        if (!MayBeRuled || !EntriesFrom(first).Any(local.MayBeOwn)) return;
        RestartSync();
        _sync.OnEntries(EntriesFrom(first));
    }

    /// <summary>Handles the response to <see cref="ObjectEffect.ReportProgress"/>.</summary>
    public void OnProgress(SyncProgress progress)
    {
        bool startsDelay = _sync.OnProgress(progress);
        if (startsDelay || (_isHeldBack && !_isArmed && _sync.IsDone)) Arm();
    }

    /// <summary>Seals if the timer is armed and a seal is due.</summary>
    /// <param name="mayWrite">False if the object takes no entries.</param>
    /// <param name="admit">See <see cref="ObjectMachine.Admit"/>.</param>
    public void Run(bool mayWrite, Func<Entry, Judgement>? admit)
    {
        if (!_isArmed) return;
        _warnings.Check();
        _sync.OnSealTimer();
        bool isDue = mayWrite && local.Replica.Log.Count > _entriesAtLastSeal && SealWriter.IfNeeded(local) is { IsDue: true };
        (_isArmed, _isHeldBack) = (false, isDue && !_sync.IsDone);
        if (isDue && !_isHeldBack) Seal(admit);
    }

    /// <summary>Seals before an admission or an appointment, if a seal is due. Before a seal that a caller asks for, it gives the warnings.</summary>
    /// <param name="commands">The commands that are written next.</param>
    /// <param name="admit">See <see cref="ObjectMachine.Admit"/>.</param>
    public void BeforeWrite(IReadOnlyList<IObjectCommand> commands, Func<Entry, Judgement>? admit)
    {
        if (local.Replica.Object is not PrivateObject obj) return;
        if (commands.Any(IsAdmission)) BeforeAdmission(obj, admit);
        else if (commands is [SealMessages.Appoint]) BeforeAppointment(admit);
        else if (commands is [SpaceMessages.Write(var payload)] && payload.Equals(SpacePayloads.Seal)) BeforeManualSeal();
    }

    // A space that has synced before this load is known to have rules, even before it is scheduled.
    private bool MayBeRuled => _isRuled || _isFirstToShare || setup.SyncedSpaces.ContainsKey(local.Replica.Id);

    private IEnumerable<int> EntriesFrom(int first) => Enumerable.Range(first, local.Replica.Log.Count - first);

    private void RestartSync()
    {
        _sync.Restart();
        _isFirstToShare = false;
    }

    private void BeforeAdmission(PrivateObject obj, Func<Entry, Judgement>? admit)
    {
        if (local.Members?.TypeId != RuledSpaceType.Id) return;
        _isFirstToShare |= !WasShared(obj);
        if (SealWriter.IfNeeded(local) is not { IsDue: true }) return;
        if (_sync.IsDone || _isFirstToShare) Seal(admit);
        else carryOut(new ObjectEffect.Warn("a new writer can get ahead of the changes that are not final yet. Sync first, so that this device seals them"));
    }

    private void BeforeAppointment(Func<Entry, Judgement>? admit)
    {
        if (_sync.IsDone && SealWriter.IfNeeded(local) is { IsDue: true }) Seal(admit);
    }

    private void BeforeManualSeal()
    {
        if (!_isRuled) return;
        _warnings.Check();
        if (_sync.IsDone || SealWriter.IfNeeded(local) is not { IsDue: true } || !_sync.HasUnsentAppointment) return;
        carryOut(new ObjectEffect.Warn("no peer has this device's appointment yet, so another sealer can still undo the changes that this seal makes final"));
    }

    private static bool IsAdmission(IObjectCommand command) => command switch
    {
        MemberMessages.LetIn or MemberMessages.LetInKnown => true,
        MemberMessages.Decide decide =>
            decide.All.Items.ToArray().Any(one => AccessChange.Read(one, isVerified: true) is AccessChange.GrantRight or AccessChange.OpenLink),
        _ => false,
    };

    private static bool WasShared(PrivateObject obj) =>
        obj.Scope.TagsWithKey(PrivateTags.Link).Any() || obj.Scope.TagsWithKey(PrivateTags.CardPerson).DistinctBy(tag => tag.Value).Skip(1).Any();

    private void Seal(Func<Entry, Judgement>? admit)
    {
        var result = local.Write([new SpaceMessages.Write(SpacePayloads.Seal)], setup.Identity, admit);
        _entriesAtLastSeal = local.Replica.Log.Count;
        if (result.Admitted.Count > 0) carryOut(new ObjectEffect.Wrote(result.Admitted, By: null));
        if (result.Refused is { } refused) carryOut(new ObjectEffect.Warn($"this device could not seal: {refused.Why.Detail}"));
    }

    private void Arm()
    {
        _isArmed = true;
        carryOut(new ObjectEffect.ArmTimer(ObjectTimer.Seal, Delay));
    }

    /// <summary>The number of reports of a sync without new entries after which the sealer stops waiting. They take a minute.</summary>
    public const int PollsMax = 600;

    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(1);
}

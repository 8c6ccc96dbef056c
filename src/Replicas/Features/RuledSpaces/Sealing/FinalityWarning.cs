using Hhs.Model.Types.Ruled;
using Hhs.Model.Types.Space;

namespace Hhs.Actors.Objects;

/// <summary>Warns once of each change in a space with rules that was final, and is now rolled back.</summary>
/// <remarks>
/// A change was final if it counts in the history of a seal. The log tells that at any later time, so a device that was stopped warns at its next start.
/// <see cref="FinalityRecord"/> only shortens the search, and prevents repeated warnings.
/// </remarks>
/// <param name="local">The object.</param>
/// <param name="setup">The driver's settings.</param>
/// <param name="carryOut">Carries out each effect.</param>
internal sealed class FinalityWarning(LocalObject local, ObjectMachineSetup setup, Action<ObjectEffect> carryOut)
{
    private readonly HashSet<(int Seal, int Change)> _judged = [];
    private RuledSpace? _space;
    private int _checkedCount, _outlinedCount, _unsavedSeals;
    private bool _isDisputed, _maySave = true;

    /// <summary>True if the space is not decrypted yet, and the check would decrypt it.</summary>
    public bool MustOpen
    {
        get
        {
            var log = local.Replica.Log;
            if (_outlinedCount == log.Count || SealOutline.Of(local.Members!) is not { } outline) return false;
            if (outline.MayHaveDisputeAfter(CheckedSealIn(log))) return true;
            _outlinedCount = log.Count;
            return false;
        }
    }

    /// <summary>Gives the warning that is due. For any other type of object, it does nothing.</summary>
    /// <param name="isRead">True if the caller decrypts the space anyway.</param>
    public void Check(bool isRead)
    {
        if (local.Members is not { TypeId: RuledSpaceType.Id } members) return;
        bool opens = !isRead && members.Outline is not null;
        if (opens && !MustOpen) return;
        var space = RuledSpace.Of(members.Contents)!;
        if (!HasNews(space)) return;

        var log = space.Space.Scope.Log;
        var dispute = new SealDispute(space, CheckedSealIn(log));
        _isDisputed = dispute.LastSeal is null;
        bool hasWarned = Warn(space, [.. dispute.RolledBackChanges().Where(_judged.Add).Where(WasFinal).Select(lost => lost.Change)]);
        if (dispute.LastSeal is { } last) Advance(log.HashOf(last), dispute.SealCount);
        bool hasEnded = dispute.HasBranches && !_isDisputed;
        if (hasWarned || hasEnded || opens || _unsavedSeals >= UnsavedSealsMax) Save();

        bool WasFinal((int Seal, int Change) lost) => space.Space.Settle(log.VersionOf(lost.Seal)).Find(lost.Change)!.Verdict.IsLive;
    }

    private FinalityRecord Record => field ??= new(local.Journal, local.Replica.Id);

    private int CheckedSealIn(DagLog log) => log.TryIndex(Record.CheckedSeal, out int seal) ? seal : 0;

    // While seals are disputed, any entry can roll a change back. Otherwise it takes a new seal.
    private bool HasNews(RuledSpace space)
    {
        var log = space.Space.Scope.Log;
        var added = Enumerable.Range(_checkedCount, Math.Max(0, log.Count - _checkedCount));
        bool hasNews = space != _space || added.Any(entry => _isDisputed || log.TagsOf(entry).Contains(ReplicatedSpace.SealTag));
        if (space != _space) _judged.Clear();
        (_space, _checkedCount) = (space, log.Count);
        return hasNews;
    }

    private bool Warn(RuledSpace space, int[] changes)
    {
        if (changes.Length == 0) return false;
        var log = space.Space.Scope.Log;
        var lost = Record.AddReported(space.OwnFirst(changes).Select(log.HashOf));
        if (lost.Length == 0) return false;
        var own = changes.Where(change => space.AuthorOf(change) == space.OwnAuthor?.Person).Select(log.HashOf);
        string count = lost.Length == 1 ? "1 final change was" : $"{lost.Length} final changes were";
        string loss = $"{count} rolled back, {lost.Intersect(own).Count()} of yours ({string.Join(", ", lost.Take(ListedMax))})";
        string outlook = _isDisputed ? "The next seal can reverse that. " : "";
        carryOut(new ObjectEffect.Warn($"{loss}. {outlook}{Advice}"));
        // Not every offline command shows the warning, so none marks it as reported.
        _maySave = !setup.IsOffline;
        return true;
    }

    private void Advance(ContentHash seal, int sealCount)
    {
        Record.CheckedSeal = seal;
        _unsavedSeals += sealCount;
        _judged.Clear();
    }

    private void Save()
    {
        if (_maySave) Record.Save();
        _unsavedSeals = 0;
    }

    /// <summary>The end of the warning.</summary>
    public const string Advice = "An appointment has missed a seal, or the sealer has contradicted itself. Check the review, and all that relies on it";

    private const int ListedMax = 5;

    // Saving after each seal would double the writes to the store. The next start searches the unsaved seals again.
    private const int UnsavedSealsMax = 256;
}

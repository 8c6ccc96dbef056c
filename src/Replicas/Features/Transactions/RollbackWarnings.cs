using Hhs.Actors.Objects;
using Hhs.Model.Types.Space;

namespace Hhs.Replicas;

/// <summary>Warns if the user gives up a transaction whose rollback is not final, and once more if that transaction comes back.</summary>
/// <remarks>Ordering a space is costly. So it looks only when the app uses the space anyway, or while a given-up transaction is not final.</remarks>
/// <param name="local">The object. Only a space between peers gets warnings.</param>
/// <param name="setup">The driver's settings.</param>
/// <param name="carryOut">Carries out each effect.</param>
internal sealed class RollbackWarnings(LocalObject local, ObjectMachineSetup setup, Action<ObjectEffect> carryOut)
{
    private bool _wasRead;
    private int _checkedCount;
    private object? _checkedOthers;

    public void AfterWrite(IObjectCommand command, ContentHash written)
    {
        if (command is ObjectMessages.At || LocalObject.ChangesMembers(command) || !IsSpace || Settle() is not { } now) return;
        Watch.OnWritten(now, written);
    }

    public static bool ReadsSpace(IObjectQuery query) => query is ObjectQuery<ReplicatedSpace> and not SpaceMessages.GetCreate;

    /// <summary>Call it after a query for which <see cref="ReadsSpace"/> is true.</summary>
    public void AfterRead()
    {
        _wasRead = IsSpace;
        if (_wasRead) ReportReturns();
    }

    public void AfterCommit(bool hasSubscribers)
    {
        if (!IsSpace) return;
        if ((_wasRead && hasSubscribers) || GivenUp.Watched.Count > 0) ReportReturns();
    }

    private GivenUpTransactions GivenUp => field ??= new(local.Journal, local.Replica.Id);

    private RollbackWatch Watch => field ??= new(OnGivenUp);

    private void OnGivenUp(ContentHash transaction, string warning)
    {
        carryOut(new ObjectEffect.Warn(warning));
        GivenUp.Watch(transaction);
    }

    private void ReportReturns()
    {
        // An offline command shows no warnings of objects, so it must not mark one as reported.
        if (setup.IsOffline || _checkedCount == local.Replica.Log.Count || Settle() is not { } now) return;
        _checkedCount = local.Replica.Log.Count;
        if (!ReferenceEquals(_checkedOthers, now.State.Others))
        {
            _checkedOthers = now.State.Others;
            foreach (var transaction in RevivedDismissals.In(now)) GivenUp.Watch(transaction);
        }
        var attempts = new Attempts(now);
        foreach (var transaction in GivenUp.Watched.ToArray())
        {
            if (!now.Space.Scope.Log.TryIndex(transaction, out int entry)) continue;
            bool isBack = attempts.AnyCounts(entry);
            if (isBack) carryOut(new ObjectEffect.Warn(RevivedDismissals.NoticeOf(transaction)));
            if (isBack || attempts.AreFinal(entry)) GivenUp.EndWatch(transaction, isBack);
        }
    }

    private bool IsSpace => local.Replica.Object is ReplicatedSpace space && !ServedSpace.IsServed(space.Create);

    private Settlement? Settle() => local.ContentsAt(local.Replica.Log.FrontierVersion) is (ReplicatedSpace space, var at) ? space.Settle(at) : null;
}

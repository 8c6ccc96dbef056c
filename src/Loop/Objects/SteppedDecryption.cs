using Hhs.Actors.Objects;
using Hhs.Replicas;

namespace Hhs.Loop;

/// <summary>Decrypts and judges a long private log in short work items, so that a browser can paint and handle input in between.</summary>
/// <remarks>
/// Work that would read the contents waits here meanwhile, and keeps its order. No further entries are admitted until it has run.
/// Correctness does not depend on this class: any other read decrypts the rest at once. Use it only on the event loop.
/// </remarks>
/// <param name="local">The object. If it is not private, nothing ever waits.</param>
/// <param name="objects">The open objects.</param>
/// <param name="intake">The object's received entries.</param>
internal sealed class SteppedDecryption(LocalObject local, OpenObjects objects, EntryIntake intake)
{
    private Queue<(Action Work, object? Caller)> _waiting = [];
    private TimeSpan? _startedAt;   // Null while no step is queued.
    private bool _isReleasing, _isOff;

    public bool IsIdle => _startedAt is null;

    /// <summary>Returns true if a request must wait. <paramref name="submit"/> is then called later.</summary>
    public bool TryDefer(object request, object caller, Action submit) => request switch
    {
        ObjectProtocol.Ask ask => !EncryptedObject.NeedsNoKey(ask.Query) && TryDefer(submit, readsContents: true, caller),
        ObjectProtocol.Apply apply => TryDefer(submit, readsContents: apply.Command is not IMemberCommand, caller),
        ObjectProtocol.ApplyAll or ObjectProtocol.Subscribe => TryDefer(submit, readsContents: true, caller),
        ObjectProtocol.GetStatus or ObjectProtocol.Open => TryDefer(submit, readsContents: false, caller),
        _ => false,
    };

    /// <summary>Returns true if work must wait. It is then called later.</summary>
    /// <param name="work">The work.</param>
    /// <param name="readsContents">False if the work needs only the status, which usually leaves the contents unopened.</param>
    /// <param name="caller">The sender of a request, or null for background work.</param>
    public bool TryDefer(Action work, bool readsContents, object? caller = null)
    {
        bool isBehindOthers = !IsIdle && !_isReleasing;
        if (!isBehindOthers && !HasBacklog(readsContents)) return false;
        _waiting.Enqueue((work, caller));
        if (!IsIdle) return true;
        _startedAt = objects.Loop.Now;
        intake.Pause();
        objects.Loop.Post(Step);
        return true;
    }

    /// <summary>Judges a batch of received entries if the contents are open. Otherwise one commit would have to judge many batches.</summary>
    public void OnAdmitted()
    {
        if (IsIdle && !_isOff && local.Members is { Outline: null }) Read(StepEntries);
    }

    public void RemoveCaller(object caller) => _waiting = new(_waiting.Where(waiting => waiting.Caller != caller));

    /// <summary>Drops the waiting work, and refuses its callers.</summary>
    public void End(Reject why, Action<object, object> respond)
    {
        _isOff = true;
        while (_waiting.TryDequeue(out var waiting))
        {
            if (waiting.Caller is { } caller) respond(caller, new ObjectProtocol.Refused(why));
        }
    }

    private bool HasBacklog(bool readsContents) => !_isOff && local.Members?.BacklogFor(readsContents) > StepEntries;

    private void Step()
    {
        if (_waiting.Count == 0)
        {
            _startedAt = null;
            intake.Resume();
            return;
        }
        objects.Loop.Post(Step);
        objects.Commit();   // The loop commits by itself only when it is idle.
        bool isOverdue = objects.Loop.Now - _startedAt > objects.DecryptionWaitMax;
        if (!_isOff && HasUnread()) Read(isOverdue ? int.MaxValue : StepEntries);
        else ReleaseNext();
    }

    private bool HasUnread() => TurnOffOnFailure(() => local.Members!.BacklogFor(readsContents: true) > 0);

    private void Read(int entriesMax) => TurnOffOnFailure(() =>
    {
        var contents = local.Members!.ReadSome(entriesMax);
        return GroupSpace.Of(contents.Object)?.Space.Settle(contents.Log.FrontierVersion);
    });

    private T TurnOffOnFailure<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch
        {
            _isOff = true;   // The waiting work then meets the failure itself, and can recover from a damaged store.
            throw;
        }
    }

    private void ReleaseNext()
    {
        if (!_waiting.TryDequeue(out var next)) return;
        _isReleasing = true;
        try
        {
            next.Work();
        }
        catch (Exception failure) when (next.Caller is not null)
        {
            (next.Caller as TaskCompletionSource<object>)?.TrySetException(failure);
            (next.Caller as ChangeSubscription)?.Changes.Writer.TryComplete(failure);
        }
        finally
        {
            _isReleasing = false;
        }
    }

    /// <summary>The number of entries that one step reads.</summary>
    public const int StepEntries = 64;
}

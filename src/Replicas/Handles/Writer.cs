using Hhs.Model;

namespace Hhs.Actors.Node;

/// <summary>Undo and redo for one person at work, whose name the writes have. Make one for each window, or each session of a web app.</summary>
/// <remarks>
/// Any thread may call it. Steps, undos and redos take turns in the order of their calls.
/// It keeps the latest 100 steps in memory, with 100,000 entries together. An undo leaves what others have written since. Source: docs/undo.md.
/// </remarks>
/// <param name="name">For the history of what it writes, at most 47 characters; null for the node's name. It proves nothing.</param>
public sealed class Writer(string? name = null)
{
    private readonly SemaphoreSlim _turn = new(1, 1);
    private readonly Steps _done = new(), _undone = new();

    /// <summary>The name that it was given.</summary>
    public string? Name => name;

    /// <summary>Whether there is a step to undo. It can still come to nothing, where others have overwritten it.</summary>
    public bool CanUndo => _done.HasAny;

    /// <summary>Whether an undone step can be brought back. A new step ends that.</summary>
    public bool CanRedo => _undone.HasAny;

    /// <summary>Runs work as one step: all that it writes, in any objects, is undone together.</summary>
    /// <remarks>
    /// It is no transaction. If the work throws, the writes so far stay, and are the step. A step within a step of this writer is a part of it.
    /// Writes that have no undo, as in logs, spaces and about members, are no part of any.
    /// </remarks>
    /// <param name="work">Has to await its writes. It begins in the caller's synchronization context.</param>
    /// <param name="cancel">Ends the wait for its turn.</param>
    public Task DoAsync(Func<Task> work, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(work);
        return DoAsync(async () =>
        {
            await work().ConfigureAwait(false);
            return true;
        }, cancel);
    }

    /// <inheritdoc cref="DoAsync(Func{Task}, CancellationToken)"/>
    /// <returns>The answer of the work.</returns>
    public async Task<T> DoAsync<T>(Func<Task<T>> work, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(work);
        cancel.ThrowIfCancellationRequested();
        if (OpenStep.Enter(this) is { } outer) return await outer.JoinAsync(work).ConfigureAwait(false);
        await _turn.WaitAsync(cancel).ConfigureAwait(true);   // the work may touch a window
        var step = new OpenStep(this);
        try
        {
            return await step.RunAsync(work).ConfigureAwait(false);
        }
        finally
        {
            var undoable = await step.UndoableAsync().ConfigureAwait(false);
            if (undoable.Count > 0) _undone.Clear();
            _done.Push(undoable);
            _turn.Release();
        }
    }

    /// <summary>Takes back the latest step. One that comes to nothing is passed over.</summary>
    /// <param name="cancel">Ends the wait for its turn. An undo that has begun is finished.</param>
    /// <returns>Whether something has changed.</returns>
    /// <exception cref="HhsException">An object refuses it. Its part of the step is forgotten then, except after a failure of the store.</exception>
    /// <exception cref="InvalidOperationException">It is called within a step of this writer.</exception>
    public Task<bool> UndoAsync(CancellationToken cancel = default) => TakeBackAsync(_done, _undone, cancel);

    /// <summary>Takes back the latest undo.</summary>
    /// <inheritdoc cref="UndoAsync"/>
    public Task<bool> RedoAsync(CancellationToken cancel = default) => TakeBackAsync(_undone, _done, cancel);

    private async Task<bool> TakeBackAsync(Steps from, Steps to, CancellationToken cancel)
    {
        if (OpenStep.Enter(this) is { } outer)
        {
            outer.Leave();
            throw new InvalidOperationException("a writer cannot undo or redo within one of its steps: it would wait for itself");
        }
        await _turn.WaitAsync(cancel).ConfigureAwait(false);
        var step = new OpenStep(this);
        try
        {
            return await step.RunAsync(async () =>
            {
                while (step.Written.Count == 0 && from.Pop() is { } latest) await UndoStepAsync(latest, from).ConfigureAwait(false);
                return step.Written.Count > 0;
            }).ConfigureAwait(false);
        }
        finally
        {
            to.Push(step.Written);
            _turn.Release();
        }
    }

    // What a failure leaves of the step goes back to where it came from.
    private static async Task UndoStepAsync(List<StepPart> step, Steps from)
    {
        try
        {
            while (step is [.., var part])
            {
                step.RemoveAt(step.Count - 1);
                try
                {
                    await part.Root.UndoAsync(part.Entries).ConfigureAwait(false);
                }
                catch (HhsException refused) when (refused.Why.Code == RejectCode.NotStored)
                {
                    step.Add(part);   // it can be tried again. Another refusal would stand in the way of all earlier steps for ever
                    throw;
                }
            }
        }
        finally
        {
            from.Push(step);
        }
    }

    /// <summary>Stack of steps that forgets its oldest.</summary>
    private sealed class Steps
    {
        private readonly Lock _lock = new();   // for HasAny, which needs no turn
        private readonly List<List<StepPart>> _steps = [];

        public bool HasAny
        {
            get
            {
                lock (_lock) return _steps.Count > 0;
            }
        }

        public void Push(List<StepPart> step)
        {
            lock (_lock)
            {
                if (step.Count > 0) _steps.Add(step);
                while (_steps.Count > StepsMax || _steps.SelectMany(each => each).Sum(part => part.Entries.Count) > EntriesMax) _steps.RemoveAt(0);
            }
        }

        public List<StepPart>? Pop()
        {
            lock (_lock)
            {
                if (_steps is not [.., var latest]) return null;
                _steps.RemoveAt(_steps.Count - 1);
                return latest;
            }
        }

        public void Clear()
        {
            lock (_lock) _steps.Clear();
        }
    }

    private const int StepsMax = 100;
    private const int EntriesMax = 100_000;
}

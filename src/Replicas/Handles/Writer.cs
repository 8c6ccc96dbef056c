using Hhs.Replicas;

namespace Hhs.Actors.Node;

/// <summary>
/// Provides undo and redo for one user, and records that user's name as the author of the writes. Create one writer for each window or web session.
/// </summary>
/// <remarks>
/// A step is a set of writes that are undone together. The writer remembers the latest 100 steps, with at most 100,000 entries in total.
/// An undo preserves the later writes of other people.
/// The class is thread-safe: steps, undos and redos run one at a time, in the order of the calls. Source: docs/data/history.md#undo.
/// </remarks>
/// <param name="name">The author name in the history, at most 47 characters; null for the node's name. The name is not authenticated.</param>
public sealed class Writer(string? name = null)
{
    private readonly SemaphoreSlim _gate = new(1, 1);
    private readonly StepStack _undoStack = new(), _redoStack = new();

    /// <summary>The name that was passed to the constructor; null means the node's name.</summary>
    public string? Name => name;

    /// <summary>Whether there is a step to undo. The undo can still have no effect if other people have overwritten the step.</summary>
    public bool CanUndo => _undoStack.HasAny;

    /// <summary>Whether there is an undone step to redo. A new step clears the redo stack.</summary>
    public bool CanRedo => _redoStack.HasAny;

    /// <summary>Runs a function as one undo step: all its writes, in any objects, are undone together.</summary>
    /// <remarks>
    /// A step is not a transaction. If the function throws, its writes so far remain and form the step. A nested step of this writer joins the outer step.
    /// Writes that do not support undo, such as those to logs, spaces and members, belong to no step.
    /// </remarks>
    /// <param name="work">The function, which must await its writes. It starts in the caller's synchronization context.</param>
    /// <param name="cancel">Cancels the wait for earlier calls to finish.</param>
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
    /// <returns>The result of the function.</returns>
    public async Task<T> DoAsync<T>(Func<Task<T>> work, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(work);
        cancel.ThrowIfCancellationRequested();
        if (ActiveUndoStep.Enter(this) is { } outer) return await outer.JoinAsync(work).ConfigureAwait(false);
        await _gate.WaitAsync(cancel).ConfigureAwait(true);   // Resume in the caller's context, because the work may access the UI.
        var step = new ActiveUndoStep(this);
        try
        {
            return await step.RunAsync(work).ConfigureAwait(false);
        }
        finally
        {
            var undoable = await step.UndoableAsync().ConfigureAwait(false);
            if (undoable.Count > 0) _redoStack.Clear();
            _undoStack.Push(undoable);
            _gate.Release();
        }
    }

    /// <summary>Undoes the latest step. If undoing a step has no effect, the step before it is undone.</summary>
    /// <param name="cancel">Cancels the wait for earlier calls to finish. An undo that has begun runs to its end.</param>
    /// <returns>True if anything changed.</returns>
    /// <exception cref="HhsException">
    /// An object refused the undo. That object's part of the step is dropped, unless the cause was a storage failure.
    /// </exception>
    /// <exception cref="InvalidOperationException">The method was called inside a step of this writer.</exception>
    public Task<bool> UndoAsync(CancellationToken cancel = default) => UndoLatestAsync(_undoStack, _redoStack, cancel);

    /// <summary>Redoes the most recently undone step.</summary>
    /// <inheritdoc cref="UndoAsync"/>
    public Task<bool> RedoAsync(CancellationToken cancel = default) => UndoLatestAsync(_redoStack, _undoStack, cancel);

    private async Task<bool> UndoLatestAsync(StepStack from, StepStack to, CancellationToken cancel)
    {
        if (ActiveUndoStep.Enter(this) is { } outer)
        {
            outer.Leave();
            throw new InvalidOperationException("a writer cannot undo or redo within one of its steps: it would wait for itself");
        }
        await _gate.WaitAsync(cancel).ConfigureAwait(false);
        var step = new ActiveUndoStep(this);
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
            _gate.Release();
        }
    }

    // Undoes one step, which has one part for each object that it wrote to. If that fails, the parts that remain are pushed back onto `from`.
    private static async Task UndoStepAsync(List<UndoStepPart> step, StepStack from)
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
                    // After a storage failure a retry can succeed, so put this part of the step back.
                    // Other refusals would recur on every retry, and block the undo of all earlier steps. So they drop the part.
                    step.Add(part);
                    throw;
                }
            }
        }
        finally
        {
            from.Push(step);
        }
    }

    /// <summary>A bounded stack of undo steps that drops its oldest steps.</summary>
    private sealed class StepStack
    {
        private readonly Lock _lock = new();   // Needed because HasAny is read without the writer's semaphore.
        private readonly List<List<UndoStepPart>> _steps = [];

        public bool HasAny
        {
            get
            {
                lock (_lock) return _steps.Count > 0;
            }
        }

        public void Push(List<UndoStepPart> step)
        {
            lock (_lock)
            {
                if (step.Count > 0) _steps.Add(step);
                while (_steps.Count > StepsMax || _steps.SelectMany(each => each).Sum(part => part.Entries.Count) > EntriesMax) _steps.RemoveAt(0);
            }
        }

        public List<UndoStepPart>? Pop()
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

using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Hhs.EntityFrameworkCore;

/// <summary>The context of one attempt, with the tools that all its rows share. It watches the app's saves until it is disposed of.</summary>
internal sealed class BatchContext : IDisposable
{
    public BatchContext(DeviceWrite first, DbSession session, ChosenValues chosen)
    {
        Session = session;
        Departures = new(first, Db);
        Saver = new(Db, Departures, chosen, first.Cancel);
        Effects = new(first, Db);
        if (first.Family.Definition is { Rules.Count: > 0 } or { AfterCommit.Count: > 0 }) Kept = new(Db, first.Cancel);
        Db.ChangeTracker.StateChanged += OnStateChanged;
    }

    public DbSession Session { get; }

    public DbContext Db => Session.Db;

    public Departures Departures { get; }

    public RowSaver Saver { get; }

    public SideEffects Effects { get; }

    /// <summary>Null if the app has no code that gets a whole batch.</summary>
    public KeptEntities? Kept { get; }

    public void Dispose() => Db.ChangeTracker.StateChanged -= OnStateChanged;

    private void OnStateChanged(object? sender, EntityStateChangedEventArgs change)
    {
        if (change is { OldState: EntityState.Unchanged, NewState: EntityState.Modified }) Effects.WatchModified(change.Entry);
        if (change.NewState == EntityState.Unchanged && !StorageModel.Types.Contains(change.Entry.Metadata.ClrType)) Kept?.Keep(change.Entry);
    }
}

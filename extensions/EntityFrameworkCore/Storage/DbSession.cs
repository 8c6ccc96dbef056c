using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.EntityFrameworkCore;

/// <summary>A new context with its own scope of services. It tracks entities and detects their changes, whatever the app's defaults are.</summary>
internal sealed class DbSession : IDisposable, IAsyncDisposable
{
    private readonly AsyncServiceScope _scope;
    private readonly bool _isFromFactory;

    private DbSession(AsyncServiceScope scope, DbContext db, bool isFromFactory) => (_scope, Db, _isFromFactory) = (scope, db, isFromFactory);

    public DbContext Db { get; }

    public IServiceProvider Services => _scope.ServiceProvider;

    public static DbSession Open(RowsDefinition rows, IServiceProvider services)
    {
        var scope = services.CreateAsyncScope();
        try
        {
            // The scope's own context comes first, so that the services of a rule take part in the write's transaction.
            var scoped = (DbContext?)scope.ServiceProvider.GetService(rows.ContextType);
            var db = scoped ?? rows.CreateByFactory(scope.ServiceProvider) ?? throw new InvalidOperationException(
                $"AddRows(\"{rows.Family}\"): {rows.ContextType.Name} is not registered. Call AddDbContext, AddDbContextPool or AddDbContextFactory.");
            db.ChangeTracker.QueryTrackingBehavior = QueryTrackingBehavior.TrackAll;
            db.ChangeTracker.AutoDetectChangesEnabled = true;
            return new(scope, db, isFromFactory: scoped is null);
        }
        catch
        {
            scope.Dispose();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_isFromFactory) await Db.DisposeAsync().ConfigureAwait(false);
        await _scope.DisposeAsync().ConfigureAwait(false);
    }

    // The scope's own Dispose throws if one of the app's services is only IAsyncDisposable.
    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();
}

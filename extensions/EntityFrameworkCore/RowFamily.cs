using System.Text.Json.Nodes;
using Hhs.Actors.Collections;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Hhs.EntityFrameworkCore;

/// <summary>One call of <c>AddRows</c> in a running host: its tables, its maps, and the tools that writing, publishing and maintenance share.</summary>
/// <remarks>
/// It is a singleton, keyed by the family's name, and safe for any thread. Scopes and row ids are passed around as text, in their one spelling.
/// The constructor resolves no context, so that a context's interceptor can depend on this class.
/// </remarks>
internal sealed class RowFamily
{
    private readonly Lazy<IReadOnlyList<RowTable>> _tables;

    public RowFamily(RowsDefinition definition, IServiceProvider services)
    {
        (Definition, Services) = (definition, services);
        Id = Hashes.Of(Name);
        Clock = services.GetService<TimeProvider>() ?? TimeProvider.System;
        Log = services.GetRequiredService<ILoggerFactory>().CreateLogger("Hhs.EntityFrameworkCore");
        Keys = new(Id);
        Scopes = new(this);
        Files = new(this);
        Retention = new(this);
        _tables = new(MapTables);
    }

    public RowsDefinition Definition { get; }

    public IServiceProvider Services { get; }

    public string Name => Definition.Family;

    /// <summary>The value of <c>FamilyId</c> in the package's tables.</summary>
    public Guid Id { get; }

    public TimeProvider Clock { get; }

    public DateTime UtcNow => Clock.GetUtcNow().UtcDateTime;

    public ILogger Log { get; }

    public KeyStore Keys { get; }

    public ScopeStore Scopes { get; }

    public FileKeeper Files { get; }

    public ReceiptRetention Retention { get; }

    public WaitingWrites Waiting { get; } = new();

    /// <summary>The tables, parents first.</summary>
    public IReadOnlyList<RowTable> Tables => _tables.Value;

    /// <summary>The maps, by scope.</summary>
    public IReplicatedMaps<JsonObject> Maps => field ??= Services.GetRequiredKeyedService<IReplicatedMaps<JsonObject>>(Name);

    public IScopeComparer Comparer => field ??= Services.GetRequiredKeyedService<IScopeComparer>(Name);

    /// <summary>Returns true if a map's key is the one spelling of a scope. For example, <c>01</c> is not.</summary>
    public bool IsScope(string key) => key.Length > 0 && Definition.ScopeFormat.Parse(key) is not null;

    /// <summary>Returns the scope of a map's whole name, such as <c>carers/1</c>, or null if the name has no valid scope.</summary>
    public string? ScopeOf(string name) =>
        name.StartsWith($"{Name}/", StringComparison.Ordinal) && name[(Name.Length + 1)..] is var key && IsScope(key) ? key : null;

    /// <summary>Returns the table whose prefix an item's key has, or null.</summary>
    public RowTable? TableOf(string itemKey) => Tables.FirstOrDefault(table => itemKey.StartsWith(table.KeyPrefix, StringComparison.Ordinal));

    /// <summary>Returns a new context in its own scope of services.</summary>
    public DbSession OpenDb() => DbSession.Open(Definition, Services);

    private IReadOnlyList<RowTable> MapTables()
    {
        using DbSession session = OpenDb(), other = OpenDb();
        if (session.Db == other.Db)
            throw new InvalidOperationException($"AddRows(\"{Name}\"): {Definition.ContextType.Name} is a singleton. Register it as scoped or transient.");
        return TableMapper.Map(Definition, session.Db);
    }
}

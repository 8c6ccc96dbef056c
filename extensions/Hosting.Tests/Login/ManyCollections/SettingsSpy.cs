using System.Collections.Concurrent;
using System.Reflection;
using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Hosting.Tests.Login.ManyCollections;

/// <summary>A store in memory that records each commit that changes settings, and each search for settings.</summary>
public class SettingsSpy : DispatchProxy
{
    private readonly MemoryJournal _inner = new();

    /// <summary>The names that each commit has changed.</summary>
    public ConcurrentQueue<string[]> Commits { get; } = [];

    /// <summary>The names that searches by a prefix have returned.</summary>
    public ConcurrentQueue<string> Found { get; } = [];

    /// <summary>Called with the names of each commit before it is stored.</summary>
    public Action<string[]> BeforeCommit { get; set; } = _ => { };

    public IJournal Journal => (IJournal)this;

    public static SettingsSpy Create() => (SettingsSpy)Create<IReplacingJournal, SettingsSpy>();

    public int CountCommits(string prefix) => Commits.Count(names => names.Any(name => name.StartsWith(prefix, StringComparison.Ordinal)));

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
    {
        if (targetMethod!.Name == nameof(IJournal.PutSetting)) OnCommit([new((string)args![0]!, (ReadOnlyMemory<byte>?)args[1])]);
        if (targetMethod.Name == nameof(IJournal.PutSettings)) OnCommit((IReadOnlyList<KeyValuePair<string, ReadOnlyMemory<byte>?>>)args![0]!);
        object? result = targetMethod.Invoke(_inner, BindingFlags.DoNotWrapExceptions, null, args, null);
        foreach (var (name, _) in result as IEnumerable<KeyValuePair<string, ReadOnlyMemory<byte>>> ?? []) Found.Enqueue(name);
        return result;
    }

    private void OnCommit(IReadOnlyList<KeyValuePair<string, ReadOnlyMemory<byte>?>> changes)
    {
        var stored = new SettingsBuffer(_inner);
        string[] names = [.. changes.Where(change => !stored.Holds(change.Key, change.Value?.ToArray())).Select(change => change.Key)];
        if (names.Length == 0) return;
        BeforeCommit(names);
        Commits.Enqueue(names);
    }
}

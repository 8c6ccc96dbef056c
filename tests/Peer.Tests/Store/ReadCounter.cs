using System.Collections.Concurrent;
using System.Reflection;
using Hhs.Actors.Journal;
using Hhs.Model.Hashing;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Store;

/// <summary>Wraps a store, and records each object whose log is read, and each commit of entries.</summary>
public class ReadCounter : DispatchProxy
{
    private IJournal _inner = null!;

    public ConcurrentQueue<ContentHash> Loads { get; } = [];

    public ConcurrentQueue<IReadOnlyList<ObjectBatch>> Commits { get; } = [];

    public IJournal Journal => (IJournal)this;

    public static ReadCounter Over(IJournal inner)
    {
        // The one-time search for attachments would read all logs if a test took a minute.
        inner.PutSetting(StoreKeys.AttachmentSearch, BitConverter.GetBytes(long.MaxValue));
        var counter = (ReadCounter)Create<IReplacingJournal, ReadCounter>();
        counter._inner = inner;
        return counter;
    }

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
    {
        if (targetMethod!.Name == nameof(IJournal.ReadIndex)) Loads.Enqueue((ContentHash)args![0]!);
        if (targetMethod.Name == nameof(IJournal.Append)) Commits.Enqueue((IReadOnlyList<ObjectBatch>)args![0]!);
        return targetMethod.Invoke(_inner, BindingFlags.DoNotWrapExceptions, null, args, null);
    }
}

using System.Collections.Concurrent;
using Hhs.Actors.Node;
using Hhs.Model;

namespace Hhs.Peer.Tests.App;

/// <summary>A write that has returned is in the store at the next start.</summary>
public sealed class ReturnedWriteTests : Apps
{
    [Fact(Timeout = Hang.Test)]
    public async Task Writes_survive_a_concurrent_request_for_the_recovery_phrase()
    {
        foreach (string folder in (string[])["first", "second", "third"])
        {
            var app = Start(folder);
            var todos = app.Map("todos", TodoJson.Default.Todo);
            List<string> returned = [await todos.AddAsync(new("first"))];
            var phrase = app.Devices.WordsAsync();
            while (!phrase.IsCompleted || returned.Count < 10) returned.Add(await todos.AddAsync(new("next")));
            await phrase;
            await app.DisposeAsync();

            await AssertStoredAsync(folder, "todos", returned);
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Writes_from_many_threads_survive_sync_and_disposal()
    {
        var app = Start("ann", await RelayAsync());
        var (todos, gifts) = (app.Map("todos", TodoJson.Default.Todo), app.Map("gifts", TodoJson.Default.Todo, isPrivate: true));
        var (todoKeys, giftKeys) = (new ConcurrentQueue<string>(), new ConcurrentQueue<string>());
        Func<Task>[] calls =
        [
            async () => todoKeys.Enqueue(await todos.AddAsync(new("bread"))),
            async () => todoKeys.Enqueue(await todos.AddAsync(new("milk"))),
            async () => giftKeys.Enqueue(await gifts.AddAsync(new("bike"))),
            async () => await app.Attachments.AddAsync(new MemoryStream(new byte[1000]), "photo.bin"),
            async () => await todos.ToDictionaryAsync(),
            async () => await app.Devices.WordsAsync(),
            async () => await app.SyncAsync(TimeSpan.FromMilliseconds(200), Cancel),
        ];
        bool isClosing = false;
        var warmedUp = calls.Select(_ => new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).ToArray();
        var callers = calls.Select((call, index) => Task.Run(() => RepeatAsync(call, warmedUp[index]), Cancel)).ToArray();

        await Task.WhenAny(Task.WhenAll(warmedUp.Select(one => one.Task)), Task.WhenAny(callers));
        Volatile.Write(ref isClosing, true);
        await app.DisposeAsync();
        await Task.WhenAll(callers).WaitAsync(Hang.Wait, Cancel);

        await AssertStoredAsync("ann", "todos", todoKeys);
        await AssertStoredAsync("ann", "gifts", giftKeys, isPrivate: true);

        async Task RepeatAsync(Func<Task> call, TaskCompletionSource warm)
        {
            try
            {
                for (int count = 1; !Volatile.Read(ref isClosing); count++)
                {
                    await call();
                    if (count == 5) warm.SetResult();
                    await Task.Yield();
                }
            }
            catch (Exception failure) when (Volatile.Read(ref isClosing) && failure is ObjectDisposedException or OperationCanceledException or HhsException)
            {
                // A call that overlaps the disposal may fail. It must not hang.
            }
        }
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_write_fails_once_the_store_was_deleted_or_replaced(bool isReplaced)
    {
        Platform.NeedsLinux("other systems lock the file, or are not checked");
        await using (var other = Start("other")) await other.OpenAsync(Cancel);
        var todos = Start("ann").Map("todos", TodoJson.Default.Todo);
        await todos.AddAsync(new("before"));

        Directory.Delete(FolderOf("ann"), recursive: true);
        if (isReplaced) Directory.Move(FolderOf("other"), FolderOf("ann"));

        var refused = await Assert.ThrowsAsync<HhsException>(() => todos.AddAsync(new("after")));
        Assert.Equal(RejectCode.NotStored, refused.Why.Code);
        Assert.Contains(isReplaced ? "replaced" : "deleted", refused.Message, StringComparison.Ordinal);
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("device.db")]
    [InlineData("device.db-wal")]
    [InlineData("store.hhs")]
    public async Task No_completed_write_is_lost_when_a_cloud_drive_replaces_a_store_file_with_its_copy(string name)
    {
        Platform.NeedsLinux("other systems lock the file, or are not checked");
        var app = Start("ann");
        var todos = app.Map("todos", TodoJson.Default.Todo);
        List<string> returned = [await todos.AddAsync(new("before"))];

        Assert.Equal(0, (await AppProcess.RunAsync("cp", "-p", FolderOf($"ann/{name}"), FolderOf("copy"))).Code);
        File.Move(FolderOf("copy"), FolderOf($"ann/{name}"), overwrite: true);
        var failure = await Record.ExceptionAsync(async () => returned.Add(await todos.AddAsync(new("after"))));
        await app.DisposeAsync();

        Assert.True(failure is null or HhsException { Why.Code: RejectCode.NotStored }, $"{failure}");
        await AssertStoredAsync("ann", "todos", returned);
    }

    private async Task AssertStoredAsync(string folder, string name, IEnumerable<string> keys, bool isPrivate = false)
    {
        await using var app = Start(folder);
        var items = await app.Map(name, TodoJson.Default.Todo, isPrivate).ToDictionaryAsync();
        Assert.Empty(keys.Except(items.Keys));
        Assert.Empty(app.Opened.Journal.Quarantine);
    }
}

using Hhs.Actors;
using Hhs.Actors.Tests;
using Hhs.Model.Identity;
using Hhs.Node.Tests;
using DataFolder = Hhs.Node.Tests.DataFolder;

namespace Hhs.Cluster.Tests.Journal;

public sealed class SharedIdentityTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_node_takes_the_identity_that_a_slow_node_is_creating_in_their_shared_file()
    {
        using var folder = new DataFolder();
        string shared = Path.Combine(folder.Path, IdentityFile.Name), draft = Path.Combine(folder.Path, "draft.json");
        var created = IdentityFile.LoadOrCreate(draft);
        var loaded = new Task<SecretKey>(() => IdentityFile.LoadOrCreate(shared));
        var second = new Thread(() => loaded.RunSynchronously(TaskScheduler.Default));

        await using (new FileStream($"{shared}.lock", FileMode.CreateNew, FileAccess.Write, FileShare.None))
        {
            second.Start();
            await Eventually.Holds(() => second.ThreadState is ThreadState.WaitSleepJoin or ThreadState.Stopped, "the second node waits");
            File.Move(draft, shared);
        }

        Assert.Equal(created.KeyId, (await loaded).KeyId);
    }
}

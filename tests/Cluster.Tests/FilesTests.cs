using Hhs.Actors.Node;
using Hhs.Files;

namespace Hhs.Cluster.Tests;

/// <summary>Files go in and out through any node, wherever the objects are.</summary>
public sealed class FilesTests
{
    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long"), Trait("Category", "Release")]
    public async Task File_import_and_export_work_on_the_same_objects_through_either_node()
    {
        string folder = Directory.CreateTempSubdirectory("hhs-cluster-files-").FullName;
        string file = Path.Combine(folder, "rows.csv"), archive = Path.Combine(folder, "all.hhs");
        await File.WriteAllLinesAsync(file, Enumerable.Range(0, 300).Select(i => $"{i},x").Prepend("id,name"));
        await using var cluster = await TestCluster.OfAsync(2);
        ObjectHandle[] made =
        [
            (await cluster[0].Objects.CreateAsync<LogHandle>()).Object, (await cluster[0].Objects.CreateAsync<SetHandle>()).Object,
            (await cluster[0].Objects.CreateAsync<GrowSetHandle>()).Object, (await cluster[0].Objects.CreateAsync<RecordHandle>()).Object,
        ];
        foreach (var handle in made)
        {
            Assert.Equal(300, (await handle.ImportAsync(file)).Added);
            Assert.Equal(300, (await (await cluster[1].OpenAsync(handle.Id)).ImportAsync(file)).Unchanged);
        }
        await cluster[0].ExportArchiveAsync([.. made.Select(handle => handle.Id)], archive);
        await using var other = await TestCluster.OfAsync(2);
        var report = await other[0].ImportArchiveAsync(archive);
        Assert.Null(report.Stopped);
        Assert.All(report.Objects, o => Assert.Equal(o.Entries, o.New));
        foreach (var handle in made) Assert.Equal(300, await (await other[1].OpenAsync(handle.Id)).ExportAsync(file));
        Directory.Delete(folder, recursive: true);
    }
}

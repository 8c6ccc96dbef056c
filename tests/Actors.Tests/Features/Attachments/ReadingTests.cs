using Hhs.Actors.Attachments;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Actors.Tests.Journal;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using static Hhs.Actors.Tests.Attachments.SampleFiles;

namespace Hhs.Actors.Tests.Attachments;

public sealed class ReadingTests : IAsyncLifetime
{
    private static readonly byte[] Content = Bytes((2 * PieceCodec.Bytes) + 100);
    private readonly ScratchStore _folder = new();
    private HhsNode _ann = null!;
    private Attachment _file = null!;
    private Entry[] _entries = null!;

    public async ValueTask InitializeAsync()
    {
        _ann = await HhsNode.StartAsync(new());
        _file = await _ann.Attachments.AddAsync(new MemoryStream(Content), "fern.jpg");
        _entries = [.. await _ann.EntriesAsync(_file)];
    }

    public async ValueTask DisposeAsync()
    {
        await _ann.DisposeAsync();
        _folder.Dispose();
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_attachment_stream_seeks_and_waits_for_pieces_that_have_not_arrived()
    {
        await using var bob = await HhsNode.StartAsync(new HhsSettings { Objects = new() { FetchTimeout = Hang.Wait } });
        Assert.Equal(0, (await bob.Attachments.StatusAsync(_file)).Here);
        var opening = bob.Attachments.OpenAsync(_file);
        await bob.Objects.TakeAsync(_file.Id, _entries[..2], rules: null, cancel: default);
        await using var stream = await opening;
        Assert.Equal(PieceCodec.Bytes, (await bob.Attachments.StatusAsync(_file)).Here);

        var bytes = new byte[200];
        Assert.Equal(Content.Length - 200, stream.Seek(-200, SeekOrigin.End));
        using var cancel = new CancellationTokenSource();
        var givenUp = stream.ReadAsync(bytes, cancel.Token).AsTask();
        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => givenUp);
        var reading = stream.ReadExactlyAsync(bytes).AsTask();
        await bob.Objects.TakeAsync(_file.Id, _entries[2..], rules: null, cancel: default);
        await reading;
        Assert.Equal(Content[^200..], bytes);
        Assert.Equal(-1, stream.ReadByte());
        stream.Position = 7;
        Assert.Equal(Content[7], stream.ReadByte());
        Assert.Throws<IOException>(() => stream.Seek(-9, SeekOrigin.Current));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Reading_an_attachment_with_missing_pieces_times_out_and_saves_no_partial_file()
    {
        await using var bob = await HhsNode.StartAsync(new HhsSettings { Objects = new() { FetchTimeout = TimeSpan.FromMilliseconds(50) } });
        Assert.Equal(RejectCode.TimedOut, (await Assert.ThrowsAsync<HhsException>(() => bob.Attachments.OpenAsync(_file))).Why.Code);
        await bob.Objects.TakeAsync(_file.Id, _entries[..2], rules: null, cancel: default);
        Assert.Equal(RejectCode.TimedOut, (await Assert.ThrowsAsync<HhsException>(() => bob.Attachments.SaveAsync(_file, _folder.Beside("")))).Why.Code);
        Assert.Empty(Directory.GetFileSystemEntries(_folder.Beside("")));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Reading_an_attachment_fails_if_its_reference_has_the_wrong_key_id_or_size()
    {
        (string Field, Literal Value)[] wrong =
        [
            ("key", Convert.ToBase64String(new byte[32])), ("attachment", (await _ann.Objects.CreateAsync<LogHandle>()).Id.ToString()),
            ("size", PieceCodec.Bytes), ("size", Content.Length - 50), ("size", Content.Length + 10_000),
        ];
        foreach (var (field, value) in wrong)
            Assert.Equal(RejectCode.BadCiphertext, (await Assert.ThrowsAsync<HhsException>(() => _ann.ReadAsync(With(field, value)))).Why.Code);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Saving_an_attachment_overwrites_no_file_and_stays_in_the_target_folder()
    {
        string folder = _folder.Beside("");
        await File.WriteAllTextAsync(_folder.Beside("fern.jpg"), "mine");
        Directory.CreateDirectory(_folder.Beside("fern (2).jpg"));
        string[] saved = await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => _ann.Attachments.SaveAsync(_file, folder)));
        Assert.Equal(["fern (3).jpg", "fern (4).jpg", "fern (5).jpg"], saved.Select(Path.GetFileName).Order(StringComparer.Ordinal));
        Assert.All(saved, path => Assert.Equal(Content, File.ReadAllBytes(path)));
        Assert.Equal("mine", await File.ReadAllTextAsync(_folder.Beside("fern.jpg")));

        long told = 0;
        Assert.Equal(_folder.Beside("bashrc"), await _ann.Attachments.SaveAsync(With("name", "../.bashrc"), folder, new Told(bytes => told = bytes)));
        Assert.Equal((Content.Length, 6), (told, Directory.GetFileSystemEntries(folder).Length));
        await Assert.ThrowsAsync<DirectoryNotFoundException>(() => _ann.Attachments.SaveAsync(_file, _folder.Beside("missing")));
    }

    private Attachment With(string field, Literal value) => Attachment.FindIn(_file.ToLiteral().With(field, value))[0];
}

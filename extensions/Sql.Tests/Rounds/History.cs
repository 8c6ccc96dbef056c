using System.Data.Common;
using System.Text;
using Dapper;
using Hhs.Actors.Node;
using Hhs.Model.Hashing;
using Hhs.Replicas;
using Microsoft.Data.Sqlite;

namespace Hhs.Sql.Tests.Rounds;

/// <summary>One seed's history of a table.</summary>
/// <remarks>
/// The model is in the file itself, so a power cut or a copy takes it back together with the table. Each statement also runs on the plain table
/// <c>model</c>, and is listed in <c>said</c>. A power cut is the file as of its last flush.
/// </remarks>
internal sealed class History(int seed, HhsNode ann, HhsNode bob) : IAsyncDisposable
{
    private readonly Random _random = new(seed);
    private readonly string _folder = Directory.CreateDirectory(
        Path.Combine(Directory.Exists("/dev/shm") ? "/dev/shm" : Path.GetTempPath(), $"hhs-rounds-{Guid.NewGuid():N}")).FullName;
    private readonly SqliteConnection _flushed = new("Data Source=:memory:"), _copy = new("Data Source=:memory:");
    private readonly Subject _subject = Subject.Of(seed);
    private SqliteConnection _writer = null!;
    private ObjectTables? _tables;
    private HhsNode _keeper = null!;
    private ContentHash _id;
    private int _said, _stepsLeft = -1;
    private bool _wasPutBack;

    public StringBuilder Trace { get; } = new();

    private HhsNode Other => _keeper == ann ? bob : ann;

    private string File => Path.Combine(_folder, "shop.db");

    public async Task RunAsync()
    {
        await BeginAsync();
        bool putsBack = _random.Next(3) == 0;
        for (int step = 0; step < 40; step++)
        {
            switch (_random.Next(24))
            {
                case < 11: Write(); break;
                case < 13: await _subject.ChangeAsync(await Say(Other, "the other node writes").OpenAsync(_id), _random); break;
                case < 15: await SyncAsync(); break;
                case < 17: await RoundAsync(killedAfter: -1); break;
                case < 20: await RoundAsync(killedAfter: _random.Next(6)); break;
                case 20: await RestartAsync(Say(_flushed, "power cut")); break;
                case 21: await SecondNodeAsync(); break;
                case 22 when putsBack:
                    _wasPutBack = true;
                    await RestartAsync(Say(_copy, "the copy is put back"));
                    break;
                default: _writer.BackupDatabase(Say(_copy, "a copy is made")); break;
            }
        }
        await EndAsync();
    }

    public async ValueTask DisposeAsync()
    {
        if (_tables is not null) await _tables.DisposeAsync();
        foreach (var connection in (SqliteConnection?[])[_writer, _flushed, _copy]) connection?.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private async Task BeginAsync()
    {
        (_keeper, _id) = (ann, await _subject.CreateAsync(ann));
        foreach (var node in (HhsNode[])[ann, bob]) new LocalNames(node.Journal).Assign(_subject.Name, _id);
        await bob.Objects.TakeAsync(_id, await (await ann.OpenAsync(_id)).LogAsync().ToListAsync(), rules: null, default);
        _writer = new($"Data Source={File};Pooling=false");
        foreach (var connection in (SqliteConnection[])[_writer, _flushed, _copy]) await connection.OpenAsync();
        _writer.Execute("pragma journal_mode = wal; pragma synchronous = off; create table said (together, number, is_bad)");
        await RestartAsync(null);
        await _tables!.AddAsync(_subject.Name, _id, isWritable: true, default);
        await _tables.WhenCurrentAsync();
        _writer.Execute(Say(_subject.Begin(_random)));
        _writer.BackupDatabase(_flushed);
        _writer.BackupDatabase(_copy);
    }

    private void Write()
    {
        if (_said == Subject.StatementsMax) return;
        bool isCommitted = _random.Next(10) > 0;
        _writer.Execute("begin immediate; insert into hhs_together values ('begin')");
        var (sql, isBad) = _subject.Statement(_writer, _random, ++_said);
        _writer.Execute($"insert into said select substr(what, 2), {_said}, {(isBad ? 1 : 0)} from hhs_together");
        Say($"{_said}: {sql}{(isCommitted ? "" : "; rollback")}");
        _writer.Execute(sql.Replace("TABLE", _subject.Table, StringComparison.Ordinal));
        if (!isBad && sql.Contains("TABLE", StringComparison.Ordinal)) _writer.Execute(sql.Replace("TABLE", "model", StringComparison.Ordinal));
        _writer.Execute($"insert into hhs_together values ('end'); {(isCommitted ? "commit" : "rollback")}");
    }

    private async Task RoundAsync(int killedAfter)
    {
        _stepsLeft = Say(killedAfter, $"rounds, killed after {killedAfter} steps");
        try
        {
            await _tables!.SyncAsync(default);
        }
        catch (OperationCanceledException)
        {
            await RestartAsync(_random.Next(3) == 0 ? Say(_flushed, "power cut") : null);
        }
        _stepsLeft = -1;
        if ((await _tables!.StatusAsync()).All(table => table.IsCurrent)) Assert.Equal(await _subject.HeldAsync(_keeper), _subject.Shown(_writer));
    }

    private void OnStep(RoundStep step)
    {
        Say($"  {step}");
        if (step == RoundStep.Flushed) _writer.BackupDatabase(_flushed);
        if (_stepsLeft < 0) return;
        if (_stepsLeft-- == 0) throw new OperationCanceledException();
        if (step == RoundStep.Committed && _random.Next(2) == 0) Write();
        if (step == RoundStep.Written && _random.Next(4) == 0) Task.Run(SyncAsync).GetAwaiter().GetResult();
    }

    private async Task RestartAsync(SqliteConnection? from)
    {
        if (_tables is not null) await _tables.DisposeAsync();
        if (from is not null)
        {
            from.BackupDatabase(_writer);
            _writer.BackupDatabase(_flushed);
            var keeper = _writer.QueryFirst<string>("select keeper from hhs_tables") == ann.KeyId.ToString() ? ann : bob;
            if (keeper != _keeper) await SyncAsync();   // the file is from before a takeover, and only one store has the later entries
            _keeper = keeper;
        }
        _tables = Open(_keeper);
    }

    private ObjectTables Open(HhsNode node)
    {
        var file = SqliteTables.Open(File);
        (file.OnStep, file.EditPageSize) = (OnStep, Say(((int[])[1, 3, 5_000])[_random.Next(3)], "opened"));
        return new(node, file);
    }

    private async Task SecondNodeAsync()
    {
        await using (var second = Open(Say(Other, "the second node opens the file")))
        {
            Assert.Contains(_keeper.KeyId.ToString(), (await Assert.ThrowsAsync<HhsException>(() => second.SyncAsync(default))).Message, StringComparison.Ordinal);
            if (_writer.ExecuteScalar<int>("select count(*) from hhs_edits") > 0)
            {
                await Assert.ThrowsAsync<HhsException>(() => second.TakeOverAsync(force: false, default));
                return;
            }
            await SyncAsync();
            await second.TakeOverAsync(force: false, default);
        }
        await Assert.ThrowsAsync<HhsException>(() => _tables!.SyncAsync(default));
        _keeper = Other;
        await RestartAsync(null);
    }

    private async Task SyncAsync()
    {
        Say("sync");
        foreach (var (from, to) in ((HhsNode, HhsNode)[])[(ann, bob), (bob, ann)])
        {
            var missing = await (await from.OpenAsync(_id)).LogAsync().Where(entry => !to.Journal.Contains(_id, entry.Hash)).ToListAsync();
            if (missing.Count > 0) await to.Objects.TakeAsync(_id, missing, rules: null, default);
        }
    }

    private async Task EndAsync()
    {
        await RoundAsync(killedAfter: -1);
        // The object has the rows of two histories after a copy was put back, and a unique index can stop one.
        if (_wasPutBack) _writer.Execute("drop index if exists one_email");
        await SyncAsync();
        await _tables!.WhenCurrentAsync();
        await SyncAsync();
        Assert.All(await _tables.StatusAsync(), table => Assert.True(table.IsCurrent));
        Assert.Equal(await _subject.HeldAsync(ann), _subject.Shown(_writer));
        Assert.Equal(await _subject.HeldAsync(bob), _subject.Shown(_writer));
        var said = _writer.Query<(int Number, bool IsBad, string? Why)>(
            "select number, is_bad, (select min(reason) from hhs_refused r where r.together = said.together) from said").ToList();
        said.ForEach(one => Say($"{one}"));
        Assert.All(said.Where(one => one.IsBad), one => Assert.NotNull(one.Why));
        if (!_wasPutBack) Assert.All(said.Where(one => !one.IsBad && one.Why is not null), one => Assert.True(_subject.FollowsRefusal(one.Number), one.Why));
        _subject.Check(_writer, [.. said.Where(one => one.Why is null).Select(one => one.Number)], _wasPutBack);
    }

    private T Say<T>(T value, string what)
    {
        Trace.AppendLine(value is int number ? $"{what} ({number})" : what);
        return value;
    }

    private string Say(string what) => Say(what, what);
}

/// <summary>Answers as lines of text.</summary>
internal static class Answers
{
    public static List<string> Lines(this DbConnection database, string sql)
    {
        using var rows = database.ExecuteReader(sql);
        return TextRows.Of((DbDataReader)rows);
    }
}

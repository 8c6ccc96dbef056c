using System.Data.Common;
using Dapper;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Spaces;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Set;
using Hhs.Replicas;

namespace Hhs.Sql.Tests.Rounds;

/// <summary>Object of a seeded history: the statements on its table, the changes of the other node, and what has to come of them.</summary>
/// <remarks>
/// A statement with <c>TABLE</c> runs on the table and on the model. Rows of the other node begin with 'other', and are not in the model.
/// Statement N adds 4^N to a number, so each digit of the sum says how often one statement has counted.
/// </remarks>
internal abstract class Subject
{
    public const int Count = 9, StatementsMax = 25;

    public string Name { get; private set; } = "";

    public virtual string Table => Name;

    protected abstract string Columns { get; }

    protected abstract string Modelled { get; }

    public static Subject Of(int seed)
    {
        Subject subject = (seed % Count) switch
        {
            0 or 1 => new Map(),
            2 => new Counter(),
            3 => new List(hasKeys: false),
            4 => new List(hasKeys: seed / Count % 2 == 0),
            5 => new Set(isOriginal: seed / Count % 2 == 0),
            6 => new Log(),
            7 => new Fields(),
            _ => new Space(),
        };
        subject.Name = $"t{seed}";
        return subject;
    }

    public abstract Task<ContentHash> CreateAsync(HhsNode node);

    public virtual string Begin(Random random) => $"create table model as select * from {Table}";

    /// <summary>A statement, and whether it has to be refused.</summary>
    public abstract (string Sql, bool IsBad) Statement(DbConnection writer, Random random, int number);

    public abstract Task ChangeAsync(ObjectHandle other, Random random);

    /// <summary>Whether a good statement can be refused with one before it.</summary>
    public virtual bool FollowsRefusal(int number) => false;

    public virtual async Task<List<string>> HeldAsync(HhsNode node)
    {
        await using var rows = await node.QueryRawAsync($"select {Columns} from {Table} order by 1");
        return TextRows.Of(rows);
    }

    public virtual List<string> Shown(DbConnection file) => file.Lines($"select {Columns} from {Table} order by 1");

    /// <param name="file">The file, whose table is as the object.</param>
    /// <param name="taken">The statements that the file knows of, and has not refused.</param>
    /// <param name="wasPutBack">Whether a copy was put back. The object can have other statements then.</param>
    public virtual void Check(DbConnection file, HashSet<int> taken, bool wasPutBack)
    {
        if (!wasPutBack) Assert.Equal(file.Lines(Modelled.Replace("TABLE", "model", StringComparison.Ordinal)), file.Lines(Modelled.Replace("TABLE", Table, StringComparison.Ordinal)));
    }

    private static long Amount(int number) => 1L << (2 * number);

    private static void CheckSum(long sum, IEnumerable<int> taken, bool wasPutBack)
    {
        var counted = Enumerable.Range(1, StatementsMax).SelectMany(number => Enumerable.Repeat(number, (int)(sum >> (2 * number)) & 3)).ToList();
        Assert.Equal(wasPutBack ? counted.Union(taken).Order() : taken.Order(), counted);
    }

    // The row 'hot' has a plain number that only the table writes, and a limit in the object's schema.
    private sealed class Map : Subject
    {
        private readonly HashSet<int> _sales = [];

        protected override string Columns => "key, city, email, most, stock";

        protected override string Modelled => "select key, email, most from TABLE where key like 'p%' order by 1";

        public override async Task<ContentHash> CreateAsync(HhsNode node)
        {
            var schema = new Dictionary<string, FieldRule> { ["hot/most"] = new("number", Max: 8) };
            var record = new RecordHandle(await node.Objects.CreateAsync(RecordPayloads.Create(SystemRandom.NewSeed(), schema: schema, isOpen: true)));
            await record.SetAsync("hot/", Literal.Map.Of(("city", "Genk"), ("email", "hot"), ("most", 1), ("stock", 0)));
            return record.Id;
        }

        public override string Begin(Random random)
        {
            string own = (random.Next(2) == 0 ? "" : "create unique index one_email on TABLE (email);") + (random.Next(2) == 0 ? "" : """
                create trigger lower_new after insert on TABLE begin update TABLE set email = lower(email) where key = new.key; end;
                create trigger lower_changed after update of email on TABLE begin update TABLE set email = lower(email) where key = new.key; end;
                """);
            return $"create table model (key text primary key, city, email, most, stock); alter table {Table} add column note; "
                + own.Replace("TABLE", Table, StringComparison.Ordinal)
                + own.Replace("TABLE", "model", StringComparison.Ordinal).Replace("one_", "model_", StringComparison.Ordinal).Replace("lower_", "model_", StringComparison.Ordinal);
        }

        public override (string, bool) Statement(DbConnection writer, Random random, int number)
        {
            string key = $"'p{random.Next(4)}'", email = $"'e{random.Next(4)}'", sale = $"update {Table} set stock = stock + {Amount(number)}";
            int which = random.Next(12);
            if (which < 5) _sales.Add(number);
            return which switch
            {
                0 => ($"{sale}, {(random.Next(2) == 0 ? $"city = zeroblob({number})" : $"most = {9 + number}")} where key = 'hot'", true),
                < 5 => ($"{sale} where key = 'hot'", false),
                5 => ($"insert or replace into TABLE (key, email, most) values ({key}, {email}, {number})", false),
                6 => ($"insert or replace into TABLE (key, email) values ({key}, 'N{number}')", false),
                7 => ($"insert into TABLE (key, most) values ({key}, 0) on conflict (key) do update set most = coalesce(most, 0) + 1", false),
                8 => ($"update or replace TABLE set email = {email}, most = null where key = {key}", false),
                9 => ($"delete from TABLE where key in ({key}, 'other{random.Next(2)}')", false),
                10 => ($"update {Table} set note = {number}", false),
                _ => ($"update {Table} set city = 'c{number}' where key not like 'p%'", false),
            };
        }

        public override Task ChangeAsync(ObjectHandle other, Random random) => other.ApplyAsync(new MapMessages.Put(
            [new(((string[])["hot", "other0", "other1"])[random.Next(3)], itself: true, Literal.Map.Of(("city", $"o{random.Next(9)}")))]));

        public override bool FollowsRefusal(int number) => _sales.Contains(number);

        public override void Check(DbConnection file, HashSet<int> taken, bool wasPutBack)
        {
            base.Check(file, taken, wasPutBack);
            if (!wasPutBack) CheckSum(file.ExecuteScalar<long>($"select stock from {Table} where key = 'hot'"), taken.Intersect(_sales), wasPutBack: false);
        }
    }

    private class Counter : Subject
    {
        private ContentHash _id;

        protected int Others { get; private set; }

        protected override string Columns => "value";

        protected override string Modelled => "";

        public override async Task<ContentHash> CreateAsync(HhsNode node) => _id = (await node.Objects.CreateAsync<CounterHandle>()).Id;

        public override string Begin(Random random) => "select 1";

        // 'many' is corrected at once: nothing can be added to it.
        public override (string, bool) Statement(DbConnection writer, Random random, int number) => random.Next(8) > 0
            ? ($"update hhs_values set value = value + {Amount(number)}", false)
            : ($"update hhs_values set value = 'many'; update hhs_values set value = {writer.ExecuteScalar<long>("select value from hhs_values")}", true);

        public override Task ChangeAsync(ObjectHandle other, Random random) =>
            MayAddOne() ? other.ApplyAsync(new CounterMessages.Increment(1)) : Task.CompletedTask;

        public override async Task<List<string>> HeldAsync(HhsNode node) => [$"{await (await node.OpenAsync<CounterHandle>(_id)).ValueAsync()}"];

        public override List<string> Shown(DbConnection file) => file.Lines("select value from hhs_values");

        public override void Check(DbConnection file, HashSet<int> taken, bool wasPutBack)
        {
            long sum = file.ExecuteScalar<long>("select value from hhs_values");
            Assert.Equal(Others, sum & 3);
            CheckSum(sum, taken, wasPutBack);
        }

        // The last digit of the sum is the other node's.
        protected bool MayAddOne() => Others < 3 && ++Others > 0;
    }

    // An item's text begins with its own name. A program reads a key, and writes by it later.
    private sealed class List(bool hasKeys) : Subject
    {
        private readonly List<(string Key, string Value)> _read = [];

        protected override string Columns => "place, value";

        protected override string Modelled => "select value from TABLE where value not like 'other%' order by 1";

        public override async Task<ContentHash> CreateAsync(HhsNode node)
        {
            if (!hasKeys)
            {
                var sequence = await node.Objects.CreateAsync<SequenceHandle>();
                await sequence.InsertAsync(0, "a:", "b:", "c:");
                return sequence.Id;
            }
            var list = await node.ListAsync<string>($"list of {Name}");
            await list.AddRangeAsync(["a:", "b:", "c:"]);
            var id = (await list.Items.RecordAsync()).Id;
            new LocalNames(node.Journal).Remove($"list of {Name}");
            return id;
        }

        public override (string, bool) Statement(DbConnection writer, Random random, int number)
        {
            _read.AddRange(writer.Query<(string, string)>($"select key, value from {Table} where value not like 'other%' order by value"));
            var (key, value) = _read.Count == 0 ? ("", ":") : _read[^random.Next(1, Math.Min(_read.Count, 12) + 1)];
            string own = value[..(value.IndexOf(':', StringComparison.Ordinal) + 1)];
            string? now = writer.ExecuteScalar<string>($"select value from {Table} where key = @key", new { key });
            if (now is not null) Assert.StartsWith(own, now, StringComparison.Ordinal);
            string those = now is null ? "0" : $"value like '{own}%'";
            return random.Next(9) switch
            {
                0 => ($"insert into TABLE (value) values ('n{number}:'), ('m{number}:')", false),
                1 => ($"insert into TABLE (place, value) values ({random.Next(1, 5)}, 'n{number}:')", false),
                2 => ($"delete from TABLE where {those}", false),
                3 => ($"update TABLE set place = {random.Next(1, 6)} where {those}", false),
                4 => ($"update TABLE set value = value || '{number},' where value not like 'other%'", false),
                5 => ($"update TABLE set value = value || '{number},', place = {random.Next(1, 6)} where {those}", false),
                6 => ("insert into TABLE (value) values ('other' || hex(zeroblob(40000)))", true),
                _ => ($"update TABLE set value = value || '{number},' where {those}", false),
            };
        }

        public override async Task ChangeAsync(ObjectHandle other, Random random)
        {
            string key = $"other{random.Next()}";
            if (hasKeys) await other.ApplyAsync(new MapMessages.Put([new(key, key, Literal.Map.Empty)]));
            await other.ApplyAsync(hasKeys ? new ListMessages.Insert(0, [key]) : new SequenceMessages.Insert(0, key));
        }
    }

    private sealed class Set(bool isOriginal) : Subject
    {
        protected override string Columns => "key, value";

        protected override string Modelled => "select distinct value from TABLE where value not like 'other%' order by 1";

        public override async Task<ContentHash> CreateAsync(HhsNode node)
        {
            var set = isOriginal
                ? new SetHandle(await node.Objects.CreateAsync(SetPayloads.Create(new SetOptions { Seed = Name }, forOriginals: true)))
                : await node.Objects.CreateAsync<SetHandle>();
            await set.AddAsync("e0");
            return set.Id;
        }

        public override (string, bool) Statement(DbConnection writer, Random random, int number) => random.Next(7) switch
        {
            0 => ("insert into TABLE (value) values (null)", true),
            < 4 => ($"insert into TABLE (value) values ('e{random.Next(4)}')", false),
            _ => ($"delete from TABLE where value = 'e{random.Next(4)}'", false),
        };

        public override Task ChangeAsync(ObjectHandle other, Random random) => other.ApplyAsync(new SetMessages.Add($"other{random.Next(3)}"));
    }

    private sealed class Log : Subject
    {
        protected override string Columns => "key, value";

        protected override string Modelled => "select value from TABLE where value not like 'other%' order by 1";

        public override async Task<ContentHash> CreateAsync(HhsNode node) => (await node.Objects.CreateAsync<LogHandle>()).Id;

        public override (string, bool) Statement(DbConnection writer, Random random, int number) => random.Next(7) > 0
            ? ($"insert into TABLE (value) values ('n{number}')", false) : ("insert into TABLE (value) values (hex(zeroblob(40000)))", true);

        public override Task ChangeAsync(ObjectHandle other, Random random) => other.ApplyAsync(new LogMessages.Append("other"));

        public override void Check(DbConnection file, HashSet<int> taken, bool wasPutBack)
        {
            base.Check(file, taken, wasPutBack);
            CheckSum(file.Query<string>($"select value from {Table} where value like 'n%'").Sum(value => Amount(int.Parse(value[1..], null))), taken, wasPutBack);
        }
    }

    private sealed class Fields : Subject
    {
        protected override string Columns => "key, value";

        protected override string Modelled => "select key, value from TABLE where key not like 'other%' order by 1";

        public override async Task<ContentHash> CreateAsync(HhsNode node) =>
            (await node.Objects.CreateAsync(RecordPayloads.Create(SystemRandom.NewSeed(), Literal.Map.Of(("other", "first"))))).Id;

        public override string Begin(Random random) => $"create table model (key text primary key, value); alter table {Table} add column note";

        public override (string, bool) Statement(DbConnection writer, Random random, int number) => (random.Next(6), $"'f{random.Next(3)}'") switch
        {
            (0, _) => ($"insert into TABLE (key, value) values ('{number}{new string('x', 200)}', 1)", true),
            (1, var key) => ($"delete from TABLE where key = {key}", false),
            (2, _) => ($"update {Table} set note = {number}", false),
            (3, _) => ($"update TABLE set value = value || '{number},' where length(key) < 9", false),
            (_, var key) => ($"insert or replace into TABLE (key, value) values ({key}, 'v{number}')", false),
        };

        public override Task ChangeAsync(ObjectHandle other, Random random) => other.ApplyAsync(new RecordMessages.Set(("other", $"o{random.Next(9)}")));
    }

    // Each sale is a record and an amount, together.
    private sealed class Space : Counter
    {
        private CounterMember _stock = null!;
        private ContentHash _id;

        public override string Table => $"{Name}_sales";

        public override async Task<ContentHash> CreateAsync(HhsNode node)
        {
            var space = await node.Objects.CreateAsync<SpaceHandle>();
            _stock = await space.AddCounterAsync("stock");
            await space.AddLogAsync("sales");
            return _id = space.Id;
        }

        public override (string, bool) Statement(DbConnection writer, Random random, int number)
        {
            bool isBad = random.Next(6) == 0;
            return ($"update hhs_values set value = value + {Amount(number)}; insert into {Table} (value) values ({(isBad ? "x'00'" : $"'n{number}'")})", isBad);
        }

        public override Task ChangeAsync(ObjectHandle other, Random random) =>
            MayAddOne() ? new SpaceHandle(other, create: null).TransactAsync(tx => tx.Increment(_stock, 1)) : Task.CompletedTask;

        public override async Task<List<string>> HeldAsync(HhsNode node)
        {
            await using var rows = await node.QueryRawAsync($"select key, value from {Table} order by 1");
            return [$"{(await (await node.OpenAsync<SpaceHandle>(_id)).ReadAsync()).ValueOf(_stock)}", .. TextRows.Of(rows)];
        }

        public override List<string> Shown(DbConnection file) => [.. base.Shown(file), .. file.Lines($"select key, value from {Table} order by 1")];

        public override void Check(DbConnection file, HashSet<int> taken, bool wasPutBack)
        {
            base.Check(file, taken, wasPutBack);
            long sales = file.Query<string>($"select value from {Table}").Sum(value => Amount(int.Parse(value[1..], null)));
            Assert.Equal(sales + Others, file.ExecuteScalar<long>("select value from hhs_values"));
        }
    }
}

using Hhs.Actors.Journal;
using Hhs.Tests.Contracts;

namespace Hhs.Actors.Tests.Journal.Postgres;

[Collection(PostgresCollection.Name)]
[Trait("Category", "Long")]
public sealed class PostgresJournalTests(SharedPostgres shared) : SharedDatabaseContract
{
    private readonly string _schema = SharedPostgres.NewSchema();

    protected override IJournal Open() => shared.Open(_schema);
}

namespace Hhs.Replicas;

/// <summary>Computes a result for a space's member from the class of its items, which callers do not know at compile time.</summary>
/// <typeparam name="TResult">The result.</typeparam>
internal interface ITypedMemberVisitor<out TResult> where TResult : class
{
    TResult VisitMap<T>(ItemSerializer<T> format) where T : notnull;

    TResult VisitList<T>(ItemSerializer<T> format) where T : notnull;

    TResult VisitLog<T>(ItemSerializer<T> format) where T : notnull;
}

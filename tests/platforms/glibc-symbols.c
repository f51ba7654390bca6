/*
 * Debian has musl, but its libstdc++, libgcc and OpenSSL are built for glibc. This library supplies the glibc symbols that they need under musl.
 * Dcron and the .NET runtime use none of them: run.sh checks that. Alpine needs nothing of the kind.
 */
#define _GNU_SOURCE
#include <link.h>
#include <locale.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

char __libc_single_threaded;
unsigned __cpu_model[4];
int __cpu_indicator_init(void) { return 0; }

void *__memcpy_chk(void *to, const void *from, size_t size) { return memcpy(to, from, size); }
void *__memset_chk(void *to, int byte, size_t size) { return memset(to, byte, size); }
char *__strcat_chk(char *to, const char *from) { return strcat(to, from); }
long __fdelt_chk(long descriptor) { return descriptor / 64; }
size_t __strftime_l(char *to, size_t size, const char *format, const struct tm *time, locale_t locale) { return strftime_l(to, size, format, time, locale); }

/* The libraries link to these, but a node does not reach them. */
#define UNUSED(name) void name(void) { fputs("glibc-symbols.c lacks " #name "\n", stderr); abort(); }
UNUSED(__fprintf_chk) UNUSED(__sprintf_chk) UNUSED(__syslog_chk) UNUSED(__vfprintf_chk)
UNUSED(arc4random) UNUSED(getcontext) UNUSED(makecontext) UNUSED(setcontext)

/* libstdc++ registers the destructors of thread_local objects here. The runtime learns from one that a thread has ended. */
struct destructor { void (*run)(void *), *object; struct destructor *next; };
static pthread_key_t destructors;

static void run_destructors(void *list) {
  for (struct destructor *first = list, *next; first; first = next) {
    next = first->next;
    first->run(first->object);
    free(first);
  }
}

__attribute__((constructor)) static void create_key(void) { pthread_key_create(&destructors, run_destructors); }

int __cxa_thread_atexit_impl(void (*run)(void *), void *object, void *library) {
  struct destructor *added = malloc(sizeof *added);
  *added = (struct destructor){ run, object, pthread_getspecific(destructors) };
  return pthread_setspecific(destructors, added);
}

/* libgcc finds the unwind table for a C++ exception with _dl_find_object. */
struct found_object { unsigned long long flags; void *start, *end, *link_map, *eh_frame; };
struct search { ElfW(Addr) address; struct found_object *found; };

static int search_object(struct dl_phdr_info *object, size_t size, void *data) {
  struct search *search = data;
  int contains = 0;
  search->found->eh_frame = NULL;
  for (const ElfW(Phdr) *segment = object->dlpi_phdr; segment < object->dlpi_phdr + object->dlpi_phnum; segment++) {
    ElfW(Addr) start = object->dlpi_addr + segment->p_vaddr;
    if (segment->p_type == PT_LOAD && search->address - start < segment->p_memsz) contains = 1;
    if (segment->p_type == PT_GNU_EH_FRAME) search->found->eh_frame = (void *)start;
  }
  return contains;
}

int _dl_find_object(void *address, struct found_object *found) {
  struct search search = { (ElfW(Addr))address, found };
  return dl_iterate_phdr(search_object, &search) ? 0 : -1;
}
